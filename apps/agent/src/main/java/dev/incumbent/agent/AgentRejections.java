package dev.incumbent.agent;

import dev.incumbent.election.CoordinatorHealth;
import dev.incumbent.election.WorkProblem;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Reports the latest rejected campaign or worker as a problem, because its work runs nowhere and
 * leaves no other trace. Thread-safe.
 */
final class AgentRejections {
  /** Twice the libraries' longest backoff, so that the problem lasts while they retry. */
  private static final long KEPT_NANOS = TimeUnit.MINUTES.toNanos(2);

  private Optional<WorkProblem> latest = Optional.empty();
  private long latestNanos;

  /** Returns whether this differs from the problem that is being reported. */
  synchronized boolean add(String name, String cause) {
    WorkProblem problem = new WorkProblem(WorkProblem.Kind.CANNOT_START, name, cause);
    boolean isNew = !findRecent().equals(Optional.of(problem));
    latest = Optional.of(problem);
    latestNanos = System.nanoTime();
    return isNew;
  }

  /** Without a recent rejection, reports a standby that cannot lead, as after a failed check. */
  synchronized List<WorkProblem> problems(CoordinatorHealth health) {
    boolean hasObstacle = health.state() == CoordinatorHealth.State.AVAILABLE && !health.canLead();
    return hasObstacle && findRecent().isEmpty()
        ? List.of(new WorkProblem(WorkProblem.Kind.CANNOT_START, "agent", health.why()))
        : findRecent().stream().toList();
  }

  private Optional<WorkProblem> findRecent() {
    return latest.filter(_ -> System.nanoTime() - latestNanos < KEPT_NANOS);
  }
}
