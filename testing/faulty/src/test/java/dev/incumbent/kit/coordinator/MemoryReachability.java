package dev.incumbent.kit.coordinator;

import dev.incumbent.election.CoordinatorHealth;
import dev.incumbent.election.CoordinatorHealth.State;
import dev.incumbent.election.Observation;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** The coordinator's health as one client sees it, and its observers. Threads: thread-safe. */
final class MemoryReachability {
  private final VirtualScheduler scheduler;
  private final CoordinatorDefect defect;
  private final List<Observer> observers = new CopyOnWriteArrayList<>();
  private State state = State.UNREACHABLE;
  private long sinceNanos;

  MemoryReachability(VirtualScheduler scheduler, CoordinatorDefect defect) {
    this.scheduler = scheduler;
    this.defect = defect;
    this.sinceNanos = scheduler.nanos();
  }

  synchronized void set(State now) {
    boolean hidden =
        (defect == CoordinatorDefect.CLAIMS_TO_BE_AVAILABLE
                && now != State.CLOSED
                && state == State.AVAILABLE)
            || state == State.CLOSED;
    if (now != state && !hidden) {
      state = now;
      sinceNanos = scheduler.nanos();
      if (now != State.CLOSED || defect != CoordinatorDefect.OMITS_THE_CLOSED_STATE) {
        observers.forEach(observer -> observer.deliver(health()));
      }
    }
  }

  synchronized CoordinatorHealth health() {
    Duration since = Duration.ofNanos(scheduler.nanos() - sinceNanos);
    String why = state == State.AVAILABLE ? "" : state.toString();
    return new CoordinatorHealth(state, since, why);
  }

  synchronized Observation observe(Consumer<CoordinatorHealth> listener) {
    Observer observer = new Observer(listener);
    observers.add(observer);
    observer.deliver(health());
    return () -> {
      observers.remove(observer);
      observer.closed = true;
    };
  }

  private static final class Observer {
    private final Consumer<CoordinatorHealth> listener;
    private final Executor thread = Daemons.single("memory-health");
    private volatile boolean closed;

    Observer(Consumer<CoordinatorHealth> listener) {
      this.listener = listener;
    }

    void deliver(CoordinatorHealth health) {
      thread.execute(() -> {
        if (!closed) {
          listener.accept(health);
        }
      });
    }
  }
}
