package dev.incumbent.cli.doctor;

import dev.incumbent.cli.ProcessLabel;
import dev.incumbent.cli.Waiting;
import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.Candidacy;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.CoordinatorHealth;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.Freshness;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.internal.CoordinatorWiring;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.UnavailableException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/**
 * Wins an election of its own, times some calls in it, and deletes it. The name is fixed, so the
 * next probe cleans up after one that was killed, and a store keeps at most one record.
 */
final class ProbeElection {
  static final ElectionName NAME = new ElectionName("incumbent-doctor");

  private static final int SAMPLES = 3;
  private static final long POLL_MILLIS = 100;

  /** Object stores allow one write of a key per second. */
  private static final long RETRY_MILLIS = 1_100;

  /** Bounds the wait for a server that keeps restarting. */
  private static final Duration MAX_STARTUP = Duration.ofMinutes(2);

  private final Coordinator coordinator;
  private final Duration timeout;
  private final CountDownLatch granted = new CountDownLatch(1);
  private final CompletableFuture<Won> won = new CompletableFuture<>();

  /**
   * What a successful probe measured.
   *
   * @param clockAhead how far this host's clock is ahead of the one that dated the grant
   */
  record Won(List<Duration> reads, List<Duration> changes, Optional<Duration> clockAhead) {}

  /**
   * @param timeout how long to repeat a call that the store turns away, as under a rate limit
   */
  ProbeElection(Coordinator coordinator, Duration timeout) {
    this.coordinator = coordinator;
    this.timeout = timeout;
  }

  /** Reads the election's holder: another probe, which may have been killed. */
  Optional<ElectionView.Holder> holder() {
    return Waiting.on(coordinator.elections().find(NAME, Freshness.LINEARIZABLE))
        .value()
        .flatMap(listed -> listed.view().holder());
  }

  /** Runs the probe; throws why it was not granted within {@code patience}, or could not write. */
  Won win(Duration patience) throws InterruptedException {
    Instant start = Instant.now();
    CampaignConfig campaign =
        CampaignConfig.of(NAME, new CandidateName(ProcessLabel.ofThisProcess()))
            .finishAfterLoss()
            .build();
    try (Candidacy candidacy =
        coordinator.campaign(campaign, leadership -> lead(leadership, start))) {
      var _ =
          candidacy
              .finished()
              .whenComplete((_, thrown) -> {
                won.completeExceptionally(thrown == null ? stopped("it ended early") : thrown);
                granted.countDown();
              });
      awaitGrant(patience);
      return Waiting.on(won);
    }
  }

  private void awaitGrant(Duration patience) throws InterruptedException {
    long startNanos = System.nanoTime();
    while (!granted.await(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
      long fromNanos =
          CoordinatorWiring.of(coordinator)
              .findStartupEndNanos(Duration.ZERO)
              .filter(end -> end - startNanos > 0 && end - startNanos < MAX_STARTUP.toNanos())
              .orElse(startNanos);
      if (isDenied() || System.nanoTime() - fromNanos > patience.toNanos()) {
        throw stopped("it was not granted within " + patience.toMillis() + " ms");
      }
    }
  }

  private RuntimeException stopped(String otherwise) {
    String why = coordinator.health().why();
    return Failure.of(
            FailureCode.UNAVAILABLE,
            why.isEmpty() ? "election '" + NAME + "' failed: " + otherwise : why)
        .toException();
  }

  private void lead(Leadership leadership, Instant start) throws InterruptedException {
    granted.countDown();
    try {
      won.complete(measure(leadership, start));
    } catch (CompletionException e) {
      // Reported as a finding, and not also logged as a failure of the work.
      won.completeExceptionally(e);
    }
  }

  private Won measure(Leadership leadership, Instant start) throws InterruptedException {
    Instant now = Instant.now();
    Optional<Instant> grant = holder().map(it -> Instant.ofEpochMilli(it.grantedAtMillis()));
    List<Duration> reads = timed(_ -> coordinator.elections().find(NAME, Freshness.LINEARIZABLE));
    List<Duration> changes =
        timed(i -> coordinator.elections().recordRun(leadership, now.plusMillis(i)));
    return new Won(reads, changes, grant.map(at -> TimingChecks.offset(start, at, now)));
  }

  private List<Duration> timed(IntFunction<CompletableFuture<?>> call) throws InterruptedException {
    List<Duration> times = new ArrayList<>();
    for (int i = 0; i < SAMPLES; i++) {
      int sample = i;
      times.add(repeat(() -> call.apply(sample)));
    }
    return times;
  }

  /** Returns the time of the attempt that succeeded. A denial is not repeated. */
  private Duration repeat(Supplier<CompletableFuture<?>> call) throws InterruptedException {
    long endNanos = System.nanoTime() + timeout.toNanos();
    while (true) {
      long startNanos = System.nanoTime();
      try {
        Waiting.on(call.get());
        return Duration.ofNanos(System.nanoTime() - startNanos);
      } catch (CompletionException e) {
        if (!(e.getCause() instanceof UnavailableException)
            || isDenied()
            || System.nanoTime() - endNanos > 0) {
          throw e;
        }
      }
      Thread.sleep(RETRY_MILLIS);
    }
  }

  /** Whether the store has denied this user a call. */
  boolean isDenied() {
    return coordinator.health().problem() == CoordinatorHealth.Problem.DENIED;
  }

  /** Deletes the election, unless another probe is using it. That probe then deletes it. */
  void delete() throws InterruptedException {
    try {
      Duration _ = repeat(() -> coordinator.elections().remove(NAME));
    } catch (CompletionException _) {
      // The next probe reuses and deletes it.
    }
  }
}
