package dev.incumbent.cli.run;

import dev.incumbent.election.ElectionEvent;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.ElectionObserver;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.Elections;
import dev.incumbent.election.Observation;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Observes an election briefly every few seconds, so that a client that is idle between runs sees a
 * pause, and restores it if the store loses it (S-1). A permanent observation would poll the store
 * up to ten times a second.
 *
 * <p>Runs on a single-threaded timer, and ends with it.
 */
final class PauseWatch implements ElectionObserver {
  private static final long INTERVAL_SECONDS = 5;

  private final Elections elections;
  private final ElectionName election;
  private final ScheduledExecutorService timer;
  private Optional<Observation> open = Optional.empty();

  private PauseWatch(Elections elections, ElectionName election, ScheduledExecutorService timer) {
    this.elections = elections;
    this.election = election;
    this.timer = timer;
  }

  static void start(Elections elections, ElectionName election, ScheduledExecutorService timer) {
    PauseWatch watch = new PauseWatch(elections, election, timer);
    var unused =
        timer.scheduleWithFixedDelay(
            watch::observe, INTERVAL_SECONDS, INTERVAL_SECONDS, TimeUnit.SECONDS);
  }

  private void observe() {
    open = open.or(() -> Optional.of(elections.observe(List.of(election), this)));
  }

  private void stopObserving() {
    open.ifPresent(Observation::close);
    open = Optional.empty();
  }

  @Override
  public void resync(ElectionEvent.Position at, List<ElectionView> views) {
    try {
      timer.execute(this::stopObserving);
    } catch (RejectedExecutionException e) {
      // The process is shutting down, and closes the observation with its client.
    }
  }

  @Override
  public void event(ElectionEvent event) {}
}
