package dev.incumbent.cli.run;

import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionEvent;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.ElectionObserver;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.Elections;
import dev.incumbent.election.Observation;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.IncumbentException;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Observes an election briefly every few seconds, so that a client that is idle between runs sees a
 * pause, and restores it if the store loses it (S-1). A permanent observation would poll the store
 * up to ten times a second.
 *
 * <p>An observer never writes to a store. So when a pause disappears, this class sends a request
 * that cannot succeed: with any request, the client repairs a record that was rolled back. After an
 * operator's resumption there is nothing to repair.
 *
 * <p>Runs on a single-threaded timer, and ends with it.
 */
final class PauseWatch implements ElectionObserver {
  private static final long INTERVAL_SECONDS = 5;

  private final Elections elections;
  private final ElectionName election;
  private final ScheduledExecutorService timer;
  private final CandidateName absentCandidate = new CandidateName(UUID.randomUUID().toString());
  private Optional<Observation> open = Optional.empty();
  private volatile boolean wasPaused;

  private PauseWatch(Elections elections, ElectionName election, ScheduledExecutorService timer) {
    this.elections = elections;
    this.election = election;
    this.timer = timer;
  }

  static void start(
      Coordinator coordinator, ElectionName election, ScheduledExecutorService timer) {
    if (coordinator.capabilities().backsUp()) {
      // The built-in cluster, whose clients repair nothing.
      return;
    }
    PauseWatch watch = new PauseWatch(coordinator.elections(), election, timer);
    var _ =
        timer.scheduleWithFixedDelay(
            watch::observe, INTERVAL_SECONDS, INTERVAL_SECONDS, TimeUnit.SECONDS);
  }

  private void observe() {
    open = open.or(() -> Optional.of(elections.observe(List.of(election), this)));
  }

  private void requestRepair() {
    wasPaused = false;
    var _ =
        elections
            .requestHandover(election, absentCandidate)
            .whenComplete((_, failure) -> {
              Throwable cause =
                  failure instanceof CompletionException ? failure.getCause() : failure;
              if (!(cause instanceof IncumbentException e && e.code() == FailureCode.NOT_FOUND)) {
                wasPaused = true;
              }
            });
  }

  private void stopObserving() {
    open.ifPresent(Observation::close);
    open = Optional.empty();
  }

  @Override
  public void resync(ElectionEvent.Position at, List<ElectionView> views) {
    if (views.stream().anyMatch(it -> it.conditions().paused())) {
      wasPaused = true;
    } else if (wasPaused) {
      requestRepair();
    }
    try {
      timer.execute(this::stopObserving);
    } catch (RejectedExecutionException _) {
      // The process is shutting down, and closes the observation with its client.
    }
  }

  @Override
  public void event(ElectionEvent event) {}
}
