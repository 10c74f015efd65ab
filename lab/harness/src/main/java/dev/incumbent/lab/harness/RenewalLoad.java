package dev.incumbent.lab.harness;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;

/**
 * A closed-loop load generator for sessions. During {@link #run}, each is renewed as soon as its
 * previous renewal is acknowledged. Otherwise they are idle.
 *
 * <p>Thread-safe.
 */
public final class RenewalLoad {
  private static final long DRAIN_NANOS = 5_000_000_000L;

  private final Map<Object, Runnable> idle = new ConcurrentHashMap<>();
  private final LongAdder acknowledged = new LongAdder();
  private volatile boolean running;

  /** Adds a session that has no renewal in flight, with the action that sends one. */
  public void ready(Object session, Runnable renew) {
    if (running) {
      renew.run();
    } else {
      idle.put(session, renew);
    }
  }

  /** Counts an acknowledgement, after which the session is {@link #ready}. */
  public void acknowledged(Object session, Runnable renew) {
    acknowledged.increment();
    ready(session, renew);
  }

  /** Renews for that time, awaits the renewals in flight, and returns {@code did COUNT NANOS}. */
  public String run(long millis) throws InterruptedException {
    long before = acknowledged.sum();
    long startNanos = System.nanoTime();
    long endNanos = startNanos + millis * 1_000_000;
    running = true;
    Map<Object, Runnable> sessions = new HashMap<>(idle);
    idle.keySet().removeAll(sessions.keySet());
    sessions.values().forEach(Runnable::run);
    TimeUnit.NANOSECONDS.sleep(endNanos - System.nanoTime());
    running = false;
    while (idle.size() < sessions.size() && System.nanoTime() - endNanos < DRAIN_NANOS) {
      Thread.sleep(1);
    }
    return "did " + (acknowledged.sum() - before) + " " + (System.nanoTime() - startNanos);
  }
}
