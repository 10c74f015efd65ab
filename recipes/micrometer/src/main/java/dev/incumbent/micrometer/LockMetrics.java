package dev.incumbent.micrometer;

import dev.incumbent.locks.LockListener;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.micrometer.core.instrument.binder.MeterBinder;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * Publishes the waits, holds and timeouts of locks as five meters for each group or named lock,
 * with the tag {@code name}. Keys never become tags.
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
  private final Map<String, AtomicInteger> holds = new ConcurrentHashMap<>();
  private final Map<List<Object>, Recorders> recorders = new ConcurrentHashMap<>();

  private record Recorders(Timer waits, Timer holds, Counter timeouts, Counter expired) {}

  /** A lock's meters appear at its first call after this one. */
  @Override
  public void bindTo(MeterRegistry registry) {
    registries.add(registry);
  }

  @Override
  public void acquired(String name, Duration waited) {
    held(name).incrementAndGet();
    record(name, it -> it.waits().record(waited));
  }

  @Override
  public void timedOut(String name, Duration waited) {
    record(name, it -> it.timeouts().increment());
  }

  @Override
  public void released(String name, Duration held, boolean expired) {
    held(name).decrementAndGet();
    record(name, it -> it.holds().record(held));
    record(name, it -> it.expired().increment(expired ? 1 : 0));
  }

  private AtomicInteger held(String name) {
    return holds.computeIfAbsent(name, any -> new AtomicInteger());
  }

  private void record(String name, Consumer<Recorders> event) {
    for (MeterRegistry registry : registries) {
      event.accept(
          recorders.computeIfAbsent(List.of(registry, name), any -> register(registry, name)));
    }
  }

  private Recorders register(MeterRegistry registry, String name) {
    Gauge.builder("incumbent.lock.held", held(name), AtomicInteger::get)
        .description("Calls of this process that hold the lock")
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
