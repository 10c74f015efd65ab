package dev.incumbent.quarkus.internal;

import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.election.Leadership;
import java.util.Map;
import org.eclipse.microprofile.context.spi.ThreadContextProvider;
import org.eclipse.microprofile.context.spi.ThreadContextSnapshot;

/**
 * Implements {@code incumbent.propagate-leadership} for {@code ManagedExecutor} and Mutiny. It
 * never clears a context, because that would unfence a task that runs on the leader's own thread.
 */
public final class LeadershipContext implements ThreadContextProvider {
  private static final ThreadContextSnapshot UNCHANGED = () -> () -> {};

  /** Quarkus creates the provider before the configuration is readable. Each start sets this. */
  private static volatile boolean isEnabled;

  static void setEnabled(boolean value) {
    isEnabled = value;
  }

  @Override
  public ThreadContextSnapshot currentContext(Map<String, String> properties) {
    Leadership leadership = isEnabled ? CurrentLeadership.find().orElse(null) : null;
    return leadership == null ? UNCHANGED : () -> CurrentLeadership.propagate(leadership)::close;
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
