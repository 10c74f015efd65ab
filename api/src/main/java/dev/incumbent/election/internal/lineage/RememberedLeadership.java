package dev.incumbent.election.internal.lineage;

import dev.incumbent.election.Leadership;
import dev.incumbent.election.StopSignal;
import dev.incumbent.spi.ForwardingLeadership;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/**
 * A leadership of a {@link Lineage} that counts differently than for an ordinary task.
 *
 * <p>Threads: thread-safe.
 */
final class RememberedLeadership extends ForwardingLeadership {
  enum Kind {
    /** It may have started the thread's parallel stream. Detached if that work ends in time. */
    GUESSED,
    /** One of its calls has created the thread. Detached if that call ends in time. */
    INHERITED,
    /** The task follows from its commit. It awaits the task, but never rejects it. */
    EXEMPT
  }

  private static final String GUESS =
      "This thread runs a parallel stream, which may belong to that work. ";

  final Kind kind;
  final StartedTasks tasks;

  RememberedLeadership(Kind kind, Leadership granted) {
    super(granted);
    this.kind = kind;
    this.tasks =
        switch (kind) {
          case GUESSED -> new StartedTasks(Lineage.tasks(granted), GUESS);
          case INHERITED -> new StartedTasks(Lineage.tasks(granted), "");
          case EXEMPT -> Lineage.tasks(unwrap(granted));
        };
  }

  /** Returns the leadership as it was before its exemption, if it has one. */
  static Leadership withoutExemption(Leadership leadership) {
    return leadership instanceof RememberedLeadership it && it.kind == Kind.EXEMPT
        ? it.granted
        : leadership;
  }

  @Override
  public StopSignal stopSignal() {
    return granted.stopSignal();
  }

  @Override
  public <T> T call(Callable<T> work) throws Exception {
    return granted.call(work);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof RememberedLeadership it
        && tasks.equals(it.tasks)
        && granted.equals(it.granted);
  }

  @Override
  public int hashCode() {
    return Objects.hash(tasks, granted);
  }
}
