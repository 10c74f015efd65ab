package dev.incumbent.locks;

import dev.incumbent.codec.Bytes;
import dev.incumbent.election.CoordinatorHealth;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.Elections;
import dev.incumbent.election.Freshness;
import dev.incumbent.election.Read;
import dev.incumbent.election.WorkProblem;
import dev.incumbent.election.internal.LockNames;
import dev.incumbent.locks.LockTimeoutException.Reason;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Explains the timeouts of one election from what the client already knows (K-5). Thread-safe. */
final class TimeoutDiagnosis {
  /** The most that the explanation adds to a wait. */
  private static final long READ_MILLIS = 200;

  /** A campaign that has had no answer for this long indicates an outage. */
  private static final long SILENT_MILLIS = 750;

  /** A read passes through several threads, so a holder that it has found explains this long. */
  private static final long REUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** The holder that an attempt was found to wait for. */
  private record Rival(LockAttempt attempt, Bytes metadata, String description, long foundNanos) {
    boolean explains(@Nullable LockAttempt latest) {
      return attempt.equals(latest)
          && !attempt.wasGranted()
          && System.nanoTime() - foundNanos < REUSE_NANOS;
    }
  }

  private volatile @Nullable Rival rival;
  private volatile @Nullable Future<Read<Optional<Elections.Listed>>> reading;

  /** {@code ahead} is what another thread wanted when this caller arrived. */
  LockTimeoutException explain(
      LockConfig config,
      LockTarget target,
      @Nullable LockAttempt attempt,
      Optional<LockTarget> ahead,
      TimeoutException timeout)
      throws InterruptedException {
    if (config.coordinator().health().state() != CoordinatorHealth.State.AVAILABLE) {
      return unavailable(config);
    }
    if (attempt != null && attempt.ticket.isWaiting) {
      return new LockTimeoutException(
          Reason.COORDINATOR_UNAVAILABLE,
          "Too many earlier calls are waiting for the coordinator or a fence, which may be overloaded or restarting. Try again later."
              + problem(config));
    }
    Rival known = rival;
    if (known != null && known.explains(attempt) && timeout.getMessage() == null) {
      return held(target, known.metadata, known.description);
    }
    String election = target.election().value();
    String failure = findClaimFailure(config, election).orElse(timeout.getMessage());
    if (failure != null) {
      return new LockTimeoutException(Reason.UNKNOWN, "The last attempt failed: " + failure);
    }
    boolean isStalled = false;
    if (attempt != null && !attempt.isHeld()) {
      Read<Optional<Elections.Listed>> read = read(config, target);
      long campaignMillis = (System.nanoTime() - attempt.ticket.startNanos) / 1_000_000;
      isStalled = campaignMillis > SILENT_MILLIS && !attempt.wasGranted();
      if (campaignMillis > SILENT_MILLIS && read.ageMillis().orElse(0) > campaignMillis) {
        return unavailable(config);
      }
      ElectionView.Holder holder = read.value().flatMap(attempt::findRival).orElse(null);
      if (holder != null) {
        rival = new Rival(attempt, holder.metadata(), describe(holder), System.nanoTime());
        return held(target, holder.metadata(), describe(holder));
      }
    }
    var local = Optional.ofNullable(attempt).flatMap(LockAttempt::caller).or(() -> ahead);
    // Another local caller counts as the holder only if it has the grant, or is about to get it.
    if (local.isPresent() && !isStalled) {
      return held(target, local.get().metadata(), "this process. Try again later.");
    }
    String fence = config.fences().isEmpty() ? "" : ", or its fence may not be responding";
    return new LockTimeoutException(
        Reason.UNKNOWN,
        "Election '%s' may have another holder%s.".formatted(election, fence)
            + " After a restart of the database, a call also waits for one lease. Try again later."
            + problem(config));
  }

  private static Optional<String> findClaimFailure(LockConfig config, String election) {
    return config.coordinator().problems().stream()
        .filter(it -> it.kind() == WorkProblem.Kind.CANNOT_CLAIM && it.name().equals(election))
        .map(WorkProblem::cause)
        .reduce((_, later) -> later);
  }

  private static String describe(ElectionView.Holder holder) {
    return "'%s'. Try again later. To outlast a holder that has crashed, a process that exits after this timeout must wait %s ms."
        .formatted(holder.candidate(), holder.ttlMillis() * 3 / 2);
  }

  /** The problem may be that of another election. */
  private static String problem(LockConfig config) {
    CoordinatorHealth health = config.coordinator().health();
    return health.canLead() ? "" : " This process also reports: " + health.why();
  }

  static LockTimeoutException unavailable(LockConfig config) {
    CoordinatorHealth health = config.coordinator().health();
    String why =
        health.state() == CoordinatorHealth.State.AVAILABLE
            ? "it did not answer in time. It, or this process, may be overloaded or starting."
            : health.why();
    return new LockTimeoutException(
        Reason.COORDINATOR_UNAVAILABLE, "The coordinator is not available: " + why);
  }

  /** Does not name the other key, which may belong to another user. */
  private static LockTimeoutException held(LockTarget target, Bytes metadata, String by) {
    return target.keys().isEmpty()
            || target.keys().stream().map(LockNames::metadata).anyMatch(metadata::equals)
        ? new LockTimeoutException(Reason.KEY_HELD, "It is held by " + by)
        : new LockTimeoutException(
            Reason.ELECTION_SHARED,
            "Another key of election '" + target.election() + "' is held by " + by);
  }

  private Read<Optional<Elections.Listed>> read(LockConfig config, LockTarget target)
      throws InterruptedException {
    var shared = reading;
    if (shared == null || shared.isDone()) {
      shared = config.find(target.election(), Freshness.STALE);
      reading = shared;
    }
    try {
      return shared.get(READ_MILLIS, TimeUnit.MILLISECONDS);
    } catch (ExecutionException | TimeoutException _) {
      return new Read<>(Optional.empty(), 0, false, OptionalLong.of(Long.MAX_VALUE));
    }
  }
}
