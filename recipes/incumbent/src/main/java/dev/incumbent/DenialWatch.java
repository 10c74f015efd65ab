package dev.incumbent;

import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.Freshness;
import dev.incumbent.election.Observation;
import dev.incumbent.election.WorkProblem;
import dev.incumbent.election.internal.CoordinatorWiring;
import dev.incumbent.error.PermissionDeniedException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * Keeps a service that lacks a permission in {@link Coordinator#problems}, until the coordinator
 * admits it as the leader or as a standby.
 *
 * <p>Threads: thread-safe.
 */
final class DenialWatch {
  private static final long POLL_SECONDS = 2;

  private final Coordinator coordinator;
  private final CampaignConfig config;
  private final ScheduledExecutorService timer;
  private Optional<Observation> reported = Optional.empty();

  DenialWatch(Coordinator coordinator, CampaignConfig config, ScheduledExecutorService timer) {
    this.coordinator = coordinator;
    this.config = config;
    this.timer = timer;
  }

  /** Returns false if a denial is already being reported. */
  synchronized boolean report(PermissionDeniedException denial) {
    if (reported.isPresent()) {
      return false;
    }
    String election = config.election().value();
    List<WorkProblem> problem =
        List.of(
            new WorkProblem(WorkProblem.Kind.CANNOT_START, election, denial.failure().message()));
    reported = Optional.of(CoordinatorWiring.of(coordinator).reportProblems(() -> problem));
    return true;
  }

  synchronized void clear() {
    reported.ifPresent(Observation::close);
    reported = Optional.empty();
  }

  /**
   * Reads the election until it lists the candidate, because a standby gets no other confirmation.
   *
   * @param isCampaigning false once the campaign that follows a denial has ended
   */
  void awaitAdmission(BooleanSupplier isCampaigning) {
    if (isReported() && isCampaigning.getAsBoolean()) {
      var _ = timer.schedule(() -> read(isCampaigning), POLL_SECONDS, TimeUnit.SECONDS);
    }
  }

  private synchronized boolean isReported() {
    return reported.isPresent();
  }

  private void read(BooleanSupplier isCampaigning) {
    if (!isCampaigning.getAsBoolean()) {
      return;
    }
    var _ =
        coordinator
            .elections()
            .find(config.election(), Freshness.LINEARIZABLE)
            .whenComplete((read, _) -> {
              if (read != null
                  && read.value().filter(it -> listsCandidate(it.view())).isPresent()
                  && isCampaigning.getAsBoolean()) {
                clear();
              }
              awaitAdmission(isCampaigning);
            });
  }

  private boolean listsCandidate(ElectionView view) {
    return Stream.concat(
            view.holder().stream().map(ElectionView.Holder::candidate),
            view.queue().stream().map(ElectionView.Waiting::candidate))
        .anyMatch(config.candidate()::equals);
  }
}
