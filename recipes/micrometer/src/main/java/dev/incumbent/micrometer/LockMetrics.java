package dev.incumbent.micrometer;

import dev.incumbent.election.internal.LockNames;
import dev.incumbent.locks.LockListener;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.TimeGauge;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Publishes the waits, holds and timeouts of locks as six meters for each group or named lock, with
 * the tag {@code name}. Keys never become tags. Only the first 1,000 names get meters.
 *
 * <pre>{@code
 * LockMetrics metrics = new LockMetrics();
 * metrics.bindTo(registry);
 * Locks orders = Locks.builder(incumbent, "orders").listener(metrics).build();
 * }</pre>
 *
 * <p>Threads: thread-safe.
 */
public final class LockMetrics implements LockListener, MeterBinder {
  private final List<MeterRegistry> registries = new CopyOnWriteArrayList<>();
  private final Map<String, Queue<Body>> holds = new ConcurrentHashMap<>();
  private final Map<List<Object>, Recorders> recorders = new ConcurrentHashMap<>();

  private record Body(Thread thread, long startNanos) {}

  private record Recorders(Timer waits, Timer holds, Counter timeouts, Counter expired) {}

  /** A lock's meters appear at its first call after this one. */
  @Override
  public void bindTo(MeterRegistry registry) {
    registries.add(registry);
  }

  @Override
  public void acquired(String name, Duration waited) {
    held(name).add(new Body(Thread.currentThread(), System.nanoTime()));
    record(name, it -> it.waits().record(waited));
  }

  @Override
  public void timedOut(String name, Duration waited) {
    record(name, it -> it.timeouts().increment());
  }

  @Override
  public void released(String name, Duration held, boolean expired) {
    // The innermost one, because a group and a named lock can share a name.
    held(name).stream()
        .filter(it -> it.thread().equals(Thread.currentThread()))
        .reduce((_, inner) -> inner)
        .ifPresent(held(name)::remove);
    record(name, it -> it.holds().record(held));
    record(name, it -> it.expired().increment(expired ? 1 : 0));
  }

  private static double longestNanos(Queue<Body> bodies) {
    Body oldest = bodies.peek();
    return oldest == null ? 0 : (double) (System.nanoTime() - oldest.startNanos());
  }

  /** Concurrent first calls can pass the limit by a few names. */
  private boolean isMetered(String name) {
    return holds.size() < LockNames.MAX_REPORTED_NAMES || holds.containsKey(name);
  }

  private Queue<Body> held(String name) {
    return isMetered(name)
        ? holds.computeIfAbsent(name, _ -> new ConcurrentLinkedQueue<>())
        : new ConcurrentLinkedQueue<>();
  }

  private void record(String name, Consumer<Recorders> event) {
    if (!isMetered(name)) {
      return;
    }
    for (MeterRegistry registry : registries) {
      event.accept(
          recorders.computeIfAbsent(List.of(registry, name), _ -> register(registry, name)));
    }
  }

  private Recorders register(MeterRegistry registry, String name) {
    Gauge.builder("incumbent.lock.held", held(name), Queue::size)
        .description("Calls of this process that hold the lock")
        .tag("name", name)
        .register(registry);
    TimeGauge.builder(
            "incumbent.lock.held.longest",
            held(name),
            TimeUnit.NANOSECONDS,
            LockMetrics::longestNanos)
        .description("Time since the oldest running body started")
        .tag("name", name)
        .register(registry);
    return new Recorders(
        timer("wait", "Time that successful calls waited for the lock", name).register(registry),
        timer("hold", "Time that the lock's body ran", name).register(registry),
        counter("timeouts", "Calls that did not acquire the lock in time", name).register(registry),
        counter("expired", "Bodies that ended after the lock's lease", name).register(registry));
  }

  private static Timer.Builder timer(String meter, String description, String name) {
    return Timer.builder("incumbent.lock." + meter).description(description).tag("name", name);
  }

  private static Counter.Builder counter(String meter, String description, String name) {
    return Counter.builder("incumbent.lock." + meter).description(description).tag("name", name);
  }
}
