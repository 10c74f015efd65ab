package dev.incumbent.quarkus.internal;

import dev.incumbent.Incumbent;
import dev.incumbent.LeadOptions;
import dev.incumbent.election.AsyncLeaderTask;
import dev.incumbent.election.Candidacy;
import dev.incumbent.election.CoordinatorHealth;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.Elections.Listed;
import dev.incumbent.election.Freshness;
import dev.incumbent.election.Leadership;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.internal.EndLog;
import dev.incumbent.quarkus.LeaderOnly;
import dev.incumbent.threads.internal.Daemon;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * This replica's part in one election of {@link LeaderOnly} methods. It holds each leadership
 * without a thread, and the methods run under it in the meantime.
 *
 * <p>Threads: thread-safe.
 */
final class StandingCandidate implements AsyncLeaderTask {
  private static final Logger LOG = System.getLogger(LeaderOnly.class.getName());
  private static final long POLL_MILLIS = 200;

  /** Covers rounding to milliseconds and the drift between two clocks. */
  private static final long SLACK_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

  private final Incumbent incumbent;
  final ElectionName election;
  private final LeadOptions options;

  /** Opens when this replica first knows whether it leads, or has waited long enough. */
  private volatile CountDownLatch answered = new CountDownLatch(0);

  private volatile Optional<Candidacy> candidacy = Optional.empty();

  /** The methods whose skipped call was logged, since one was last skipped routinely. */
  private final Set<String> reported = ConcurrentHashMap.newKeySet();

  StandingCandidate(Incumbent incumbent, ElectionName election, LeadOptions options) {
    this.incumbent = incumbent;
    this.election = election;
    this.options = options;
  }

  void campaign(String candidate, Duration startupWait) {
    answered = new CountDownLatch(1);
    candidacy = Optional.of(incumbent.leadAsync(election.value(), options, this));
    var _ = candidacy.get().finished().whenComplete((end, failure) -> answered.countDown());
    long deadlineNanos = System.nanoTime() + startupWait.toNanos();
    Daemon.start("incumbent-startup-wait", () -> awaitAnswer(candidate, deadlineNanos));
  }

  @Override
  public CompletionStage<?> begin(Leadership leadership) {
    LOG.log(Level.INFO, "Started leading " + EndLog.describe(leadership));
    answered.countDown();
    // When this completes, the client keeps renewing until the running calls have returned (S-5).
    return leadership.stopSignal().asStage();
  }

  /**
   * Only a renewal shows that the holder lives. After a restart, it is often this replica's
   * predecessor.
   */
  private void awaitAnswer(String candidate, long deadlineNanos) {
    Map<FencingToken, Long> ends = new HashMap<>();
    try {
      while (deadlineNanos - System.nanoTime() > 0
          && !answered.await(POLL_MILLIS, TimeUnit.MILLISECONDS)) {
        long askedNanos = System.nanoTime();
        Optional<Listed> read = read(deadlineNanos - askedNanos);
        ElectionView.Holder holder = read.flatMap(it -> it.view().holder()).orElse(null);
        long leftNanos =
            TimeUnit.MILLISECONDS.toNanos(read.map(Listed::leaseLeftMillis).orElse(0L));
        if (holder != null && leftNanos > 0 && !holder.candidate().value().equals(candidate)) {
          long endNanos =
              ends.computeIfAbsent(holder.token(), any -> System.nanoTime() + leftNanos);
          boolean isWorking = holder.promoted() && holder.withdrawn().isEmpty();
          if (isWorking && askedNanos + leftNanos - endNanos > SLACK_NANOS) {
            return;
          }
        }
      }
      if (answered.getCount() > 0) {
        String why = "Election '%s' had no working leader within incumbent.startup-wait. ";
        LOG.log(Level.WARNING, why.formatted(election) + "Its calls may not have run anywhere.");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      answered.countDown();
    }
  }

  /** A read that fails is empty; the client logs the outage. */
  private Optional<Listed> read(long waitNanos) throws InterruptedException {
    try {
      var read = incumbent.coordinator().elections().find(election, Freshness.LINEARIZABLE);
      return read.get(waitNanos, TimeUnit.NANOSECONDS).value();
    } catch (ExecutionException | TimeoutException e) {
      return Optional.empty();
    }
  }

  Optional<Leadership> awaitLeadership() {
    try {
      if (answered.getCount() > 0) {
        answered.await();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return candidacy.flatMap(Candidacy::findLeadership);
  }

  String role() {
    Optional<Leadership> held = candidacy.flatMap(Candidacy::findLeadership);
    boolean leads = held.isPresent() && !held.get().remaining().isZero();
    return leads ? "leading" : candidacy.isPresent() ? "standby" : "not campaigning";
  }

  /** A skipped call is routine on a standby, and a warning if it may have run nowhere. */
  void skipped(String method, boolean isFromOtherElection) {
    CoordinatorHealth health = incumbent.coordinator().health();
    boolean isCutOff =
        candidacy.isPresent()
            && !health.canLead()
            && health.state() != CoordinatorHealth.State.CLOSED;
    if (!isCutOff && !isFromOtherElection) {
      reported.remove(method);
    } else if (reported.add(method)) {
      String why =
          isCutOff
              ? "this replica cannot lead: " + health.why()
              : "the work of another election called it. Use one election for both.";
      LOG.log(
          Level.WARNING, method + " was skipped and may not run in any replica, because " + why);
    }
  }
}
