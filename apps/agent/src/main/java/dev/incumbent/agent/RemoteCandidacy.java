package dev.incumbent.agent;

import dev.incumbent.election.Leadership;
import dev.incumbent.election.StopSignal;
import dev.incumbent.time.MonotonicClock;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides what an application in another process is told about its candidacy, and when its
 * leadership may be released.
 *
 * <p>Guarantees. It has no thread or timer, and every query checks the
 * clock.
 *
 * <p>Not thread-safe.
 */
final class RemoteCandidacy {
  /** How long an announced grant waits for the application's next call, unless it is busy. */
  static final long FETCH_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** How long an overloaded agent waits for the call of a worker that has no attempt. */
  static final long PATIENCE_NANOS = TimeUnit.MINUTES.toNanos(1);

  enum State {
    STANDBY,
    /** It holds a grant that no reply may carry yet. */
    ELECTED,
    LEADING,
    STOPPING,
    /** The candidacy has ended. No other state follows. */
    LOST
  }

  /** Why the work must stop, or why the candidacy has ended. */
  enum Reason {
    HANDOVER,
    REVOKED,
    RESIGNED,
    SHUTDOWN,
    LEASE_LOST,
    NO_HEARTBEAT,
    LEFT,
    REJECTED,
    NOT_FETCHED,
    CANCELLED,
    TIMEOUT
  }

  /**
   * How the work ended, by the application's word.
   *
   * @param returned whether a job's code, or one-off work, returned normally
   * @param declined whether the work is known not to have started
   * @param sawStop whether a job's code ended because it had read its stop signal
   */
  record WorkResult(boolean returned, boolean declined, boolean sawStop, Optional<String> error) {
    static final WorkResult NONE = new WorkResult(false, false, false, Optional.empty());
    static final WorkResult DECLINED = new WorkResult(false, true, false, Optional.empty());
  }

  /**
   * The content of one reply.
   *
   * @param leadership present until its end is confirmed
   * @param validNanos counted from the arrival of the request; 0 unless leading or stopping
   */
  record Status(
      State state, Optional<Reason> reason, Optional<Leadership> leadership, long validNanos) {}

  private final MonotonicClock clock;
  private final long minTimeoutNanos;
  private final BooleanSupplier isOverloaded;
  private long leaseNanos;
  private long gapNanos;
  private long heartbeatNanos;
  private long validCallNanos;
  private long reportedToken;
  private boolean isShuttingDown;
  private @Nullable Leadership held;
  private CompletableFuture<WorkResult> work = new CompletableFuture<>();
  private CompletableFuture<Boolean> fetched = CompletableFuture.completedFuture(false);
  private long announcedNanos;
  private boolean isWithheld;
  private boolean isBusy;

  /** Whether the agent has been overloaded since the latest call. */
  private boolean isPatient;

  private @Nullable Reason stopping;
  private @Nullable Reason end;

  /**
   * @param minTimeoutNanos how long one call keeps the candidacy alive, unless it holds a
   *     leadership with a longer lease
   * @param isOverloaded whether a call may be late although the application is healthy
   */
  RemoteCandidacy(MonotonicClock clock, long minTimeoutNanos, BooleanSupplier isOverloaded) {
    this.isOverloaded = isOverloaded;
    this.clock = clock;
    this.minTimeoutNanos = minTimeoutNanos;
    heartbeatNanos = clock.nanos();
    validCallNanos = heartbeatNanos;
  }

  /** Takes a promoted leadership. It is released when the result completes. */
  CompletableFuture<WorkResult> granted(Leadership leadership) {
    if (state() == State.LOST) {
      return CompletableFuture.completedFuture(WorkResult.NONE);
    }
    held = leadership;
    leaseNanos = leadership.remaining().toNanos();
    gapNanos = 0;
    work = new CompletableFuture<>();
    return work;
  }

  /**
   * Withholds the leadership that was just granted until {@link #reveal}. The result is true at the
   * application's next call, or false if the leadership is released first.
   */
  CompletableFuture<Boolean> announce() {
    if (held == null || end != null) {
      return CompletableFuture.completedFuture(false);
    }
    isWithheld = true;
    announcedNanos = clock.nanos();
    fetched = new CompletableFuture<>();
    return fetched;
  }

  /** Lets announced grants wait for the heartbeat timeout, until one is fetched promptly. */
  void assumeBusy() {
    isBusy = true;
  }

  void reveal() {
    isWithheld = false;
  }

  /** Counts a call, and returns its time of arrival. A late call revives nothing. */
  long heartbeat() {
    check();
    heartbeatNanos = clock.nanos();
    isPatient = isOverloaded.getAsBoolean();
    if (end == null) {
      gapNanos = held == null ? gapNanos : heartbeatNanos - validCallNanos;
      validCallNanos = heartbeatNanos;
    }
    if (fetched.complete(true) && heartbeatNanos - announcedNanos < FETCH_NANOS) {
      isBusy = false;
    }
    return heartbeatNanos;
  }

  State state() {
    check();
    if (end != null) {
      return State.LOST;
    }
    if (held == null) {
      return State.STANDBY;
    }
    if (isWithheld) {
      return State.ELECTED;
    }
    return stopping == null ? State.LEADING : State.STOPPING;
  }

  /**
   * The heartbeat timeout, which is also the longest validity. It follows the longest validity that
   * the leadership has had, because the coordinator may have granted a shorter lease than a job
   * asked for. It never shrinks during a leadership.
   */
  long timeoutNanos() {
    return Math.max(minTimeoutNanos, leaseNanos);
  }

  /** How long a long poll may wait. A longer lease is kept in reserve for the application. */
  long maxWaitNanos() {
    return (held == null
            ? maxSilenceNanos()
            : Math.min(minTimeoutNanos, held.remaining().toNanos()))
        / 3;
  }

  /** No work can be running before a grant is fetched, so until then a longer silence is safe. */
  private long maxSilenceNanos() {
    long nanos = held == null ? minTimeoutNanos : timeoutNanos();
    return isPatient && (held == null || !fetched.isDone())
        ? Math.max(nanos, PATIENCE_NANOS)
        : nanos;
  }

  /** Builds a reply. From here on, the application may be working under the leadership in it. */
  Status report(long arrivalNanos) {
    // Read before the lease, so that a pause between the two readings shortens the validity.
    long waitedNanos = clock.nanos() - arrivalNanos;
    long leftNanos = held == null ? 0 : held.remaining().toNanos();
    State state = state();
    if (state == State.ELECTED) {
      return new Status(state, Optional.empty(), Optional.empty(), 0);
    }
    long validNanos = 0;
    if (held != null && state != State.LOST) {
      reportedToken = held.token().value();
      validNanos = Math.min(timeoutNanos(), waitedNanos + leftNanos);
    }
    return new Status(state, findReason(), Optional.ofNullable(held), validNanos);
  }

  Optional<Reason> findReason() {
    return Optional.ofNullable(end == null ? stopping : end);
  }

  /** The newest token that a reply has carried, or 0. */
  long reportedToken() {
    return reportedToken;
  }

  /** Asks the work under that token to stop. A repeat does not affect a later leadership. */
  void resign(long token) {
    if (holds(token)) {
      stop(Reason.RESIGNED);
    }
  }

  /** Asks a job's attempt to stop. It replaces a reason that would have let the attempt finish. */
  void cancel(Reason reason) {
    check();
    if (stopping != Reason.REVOKED) {
      stopping = null;
      stop(reason);
    }
  }

  /** Nothing runs under that token any more. A repeat does not affect a later leadership. */
  void confirm(long token, WorkResult result) {
    if (holds(token)) {
      release(result);
    }
  }

  /**
   * @param hasStopped whether the application confirms that no work runs, and that none will start
   * @param token that of the work that the result is about; by default the newest
   */
  void leave(boolean hasStopped, Optional<Long> token, WorkResult result) {
    if (hasStopped && holds(reportedToken)) {
      release(holds(token.orElse(reportedToken)) ? result : WorkResult.NONE);
    }
    end(Reason.LEFT);
  }

  /** Asks a leader to stop. The candidacy ends as soon as it holds nothing. */
  void shutDown() {
    isShuttingDown = true;
    stop(Reason.SHUTDOWN);
  }

  boolean isShuttingDown() {
    return isShuttingDown;
  }

  /** Ends the candidacy. A leadership under which work may be running is abandoned (S-5). */
  void end(Reason reason) {
    if (end != null) {
      return;
    }
    end = reason;
    if (held == null || !holds(reportedToken)) {
      release();
    } else {
      held.giveUp("the application has not confirmed that its work has stopped");
    }
  }

  /** The leadership of an ended candidacy whose work may still be running. */
  Optional<Leadership> findAbandoned() {
    return Optional.ofNullable(end == null ? null : held);
  }

  /** Whether a call has arrived since the candidacy ended, so its process had not died. */
  boolean hasCalledLate() {
    return heartbeatNanos != validCallNanos;
  }

  /** The time since the last call that could earn validity. */
  long silenceNanos() {
    return clock.nanos() - validCallNanos;
  }

  /**
   * Whether the newest leadership ended because the application did not call. The application's
   * validity ends before the timeout does, so it can be the first to report that.
   */
  boolean wasSilent() {
    return end == Reason.NO_HEARTBEAT || (held == null && gapNanos > timeoutNanos() * 2 / 3);
  }

  /** Whether the application has stopped calling for so long that it no longer expects a reply. */
  boolean isForgotten() {
    return end != null && held == null && clock.nanos() - heartbeatNanos > 3 * minTimeoutNanos;
  }

  private void check() {
    if (held != null && held.remaining().isZero()) {
      if (holds(reportedToken)) {
        end(Reason.LEASE_LOST);
      } else {
        release();
      }
    }
    if (held != null) {
      leaseNanos = Math.max(leaseNanos, held.remaining().toNanos());
      held.stopSignal().cause().map(RemoteCandidacy::reasonOf).ifPresent(this::stop);
    }
    // The clock is read first, so that a stall between the two readings counts as an overload.
    long nowNanos = clock.nanos();
    isPatient |= isOverloaded.getAsBoolean();
    if (nowNanos - heartbeatNanos >= maxSilenceNanos()) {
      end(Reason.NO_HEARTBEAT);
    }
    long fetchNanos = isBusy || isPatient ? timeoutNanos() : FETCH_NANOS;
    if (!fetched.isDone() && nowNanos - announcedNanos >= fetchNanos) {
      end(Reason.NOT_FETCHED);
    }
    if (isShuttingDown && held == null) {
      end(Reason.SHUTDOWN);
    }
  }

  private static Reason reasonOf(StopSignal.Cause cause) {
    return switch (cause) {
      case HANDOVER, UNHEALTHY -> Reason.HANDOVER;
      case WITHDRAWN -> Reason.REVOKED;
      case CLOSING -> Reason.SHUTDOWN;
      case LOST -> Reason.LEASE_LOST;
    };
  }

  /** No work can have started under a leadership that no reply has carried. */
  private void stop(Reason reason) {
    if (!holds(reportedToken)) {
      release();
    } else if (stopping == null) {
      stopping = reason;
    }
  }

  private boolean holds(long token) {
    return held != null && held.token().value() == token;
  }

  /** For a leadership that no reply has carried. */
  private void release() {
    release(WorkResult.DECLINED);
  }

  private void release(WorkResult result) {
    isWithheld = false;
    held = null;
    stopping = null;
    fetched.complete(false);
    work.complete(result);
  }
}
