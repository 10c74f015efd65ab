package dev.incumbent.quarkus.internal;

import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.internal.lineage.BeanCreation;
import dev.incumbent.election.internal.lineage.Lineage;
import dev.incumbent.election.internal.lineage.Submission;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.eclipse.microprofile.context.spi.ThreadContextProvider;
import org.eclipse.microprofile.context.spi.ThreadContextSnapshot;

/**
 * Gives the tasks of {@code ManagedExecutor} and Mutiny their {@link Lineage}, and implements
 * {@code incumbent.propagate-leadership}. It never clears a context, because that would unfence a
 * task that runs on the leader's own thread.
 */
public final class LeadershipContext implements ThreadContextProvider {
  private static final ThreadContextSnapshot UNCHANGED = () -> () -> {};

  /** How long a task is awaited before it starts. It may be a callback that is never called. */
  private static final long START_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** Quarkus creates the provider before the configuration is readable. Each start sets this. */
  private static volatile boolean isEnabled;

  static void setEnabled(boolean value) {
    isEnabled = value;
  }

  @Override
  public ThreadContextSnapshot currentContext(Map<String, String> properties) {
    Leadership leadership = isEnabled ? BeanCreation.findPropagated().orElse(null) : null;
    if (leadership != null) {
      return () -> CurrentLeadership.propagate(leadership)::close;
    }
    Lineage lineage = Lineage.capture();
    if (lineage.isEmpty()) {
      return UNCHANGED;
    }
    long capturedNanos = System.nanoTime();
    Submission queued = lineage.submit();
    queued.discardWhen(() -> System.nanoTime() - capturedNanos > START_NANOS);
    return () -> {
      Lineage.Scope scope = lineage.enter();
      queued.discard();
      return scope::close;
    };
  }

  @Override
  public ThreadContextSnapshot clearedContext(Map<String, String> properties) {
    return UNCHANGED;
  }

  @Override
  public String getThreadContextType() {
    return "Leadership";
  }
}
