package dev.incumbent.core.session;

import static dev.incumbent.core.protocol.Invariant.check;

import dev.incumbent.core.session.CandidacySettings.OutageSettings;
import dev.incumbent.fencing.FencingToken;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * The lease of one leadership that survives outages (L-11). The session's renewals extend it, and
 * so do its fences' confirmations, up to a limit after the last renewal. The coordinator knows
 * nothing of this lease.
 *
 * <p>For example, with 4.5 s of validity: fence A confirms a question of second 10, and fence B one
 * of second 9. The deadline is then second 13.5. A renewal counts in any generation of the
 * session's lease, because the leadership's end would have arrived before it (lease rule 5).
 *
 * <p>Guarantees: S-7 and lease rule 4. Not guaranteed: S-2. Not thread-safe.
 */
final class ConfirmedLease {
  private final ClientStep step;
  private final long candidacy;
  private final FencingToken token;
  private final OutageSettings settings;
  private final Consumer<String> expired;
  private final ClientTimers.Key timer;
  private final long intervalNanos;

  /** For each fence, the time of the latest question that it has confirmed. */
  private final TreeMap<String, ClockReading> confirmed = new TreeMap<>();

  /**
   * The session's latest acknowledged renewal, even after it has expired. The limit on an outage
   * counts from its send, and a confirmation earns as much time as it did.
   */
  private RenewedLease renewal;

  /**
   * The latest deadline earned, by a renewal or by all fences. It only moves forward, and only
   * while it is valid, so an expiry is final.
   */
  private RenewedLease lease;

  /**
   * When the fences are asked next. Each renewal postpones it, so they are asked only while
   * renewals are overdue, and then once per renewal interval.
   */
  private long askNanos;

  /**
   * Whether the promotion has claimed the fences. They are not asked before that, because they
   * would deny a leadership that they have not seen.
   */
  private boolean isClaimed;

  /**
   * Whether the leadership was lost, withdrawn or abandoned, or its work has returned; never
   * cleared. The deadline then stays where it is, and no timer runs.
   */
  private boolean isFrozen;

  /**
   * @param expired receives the cause when the lease runs out
   */
  ConfirmedLease(
      CandidacyContext context,
      long candidacy,
      FencingToken token,
      OutageSettings settings,
      Consumer<String> expired) {
    step = context.step();
    this.candidacy = candidacy;
    this.token = token;
    this.settings = settings;
    this.expired = expired;
    timer = new ClientTimers.Key(ClientTimers.Kind.CONFIRMATION, candidacy);
    intervalNanos = step.settings().timings().renewal().toNanos();
    renewal = context.lease().orElseThrow();
    lease = renewal;
    askNanos = overdueNanos();
  }

  RenewedLease lease() {
    return lease;
  }

  /** Whether it is valid and can still be extended. */
  boolean isLive() {
    return !isFrozen && lease.validAt(step.now());
  }

  /** Until now, a fence would have denied the leadership. */
  void claimed() {
    isClaimed = true;
  }

  /** Nothing extends the lease from now on. */
  void freeze() {
    isFrozen = true;
    step.timers().cancel(timer);
  }

  void renewed(RenewedLease later) {
    renewal = later;
    askNanos = overdueNanos();
    extend(later);
  }

  /** Answers can arrive late and in any order. */
  void confirmed(String fence, ClockReading askedAt) {
    confirmed.merge(fence, askedAt, (a, b) -> a.nanos() - b.nanos() > 0 ? a : b);
    if (confirmed.keySet().containsAll(settings.fences())) {
      ClockReading oldest =
          confirmed.values().stream().reduce(askedAt, (a, b) -> a.nanos() - b.nanos() < 0 ? a : b);
      long earned = oldest.nanos() + (renewal.deadlineNanos() - renewal.sentAt().nanos());
      extend(new RenewedLease(oldest, earlier(earned, limitNanos()), renewal.maxWallGainMillis()));
    }
  }

  /** Publishes the lease, asks the fences if that is due, and sets the timer. */
  void assess() {
    if (isFrozen) {
      return;
    }
    if (!isLive()) {
      expired.accept(
          step.nanos() - limitNanos() >= 0
              ? "the coordinator was unavailable for longer than surviveOutages allows"
              : "neither the coordinator nor all of its fences confirmed it in time");
      return;
    }
    boolean inJeopardy = lease.inJeopardyAt(step.now());
    boolean inOutage = !renewal.validAt(step.now());
    step.act(new ClientAction.OwnLease(candidacy, token, lease, inJeopardy, inOutage));
    if (step.nanos() - askNanos >= 0) {
      askNanos = step.nanos() + intervalNanos;
      if (isClaimed) {
        step.act(new ClientAction.AskFences(candidacy, token, step.now()));
      }
    }
    long next = inJeopardy ? lease.deadlineNanos() : lease.jeopardyNanos();
    step.timers().set(timer, earlier(next, askNanos), this::assess);
  }

  /** It is in use until its work gets a stop signal or returns. */
  void checkInvariants(boolean isInUse) {
    check(!isInUse || !isFrozen, "work whose lease is frozen has been told to stop");
    check(isFrozen != step.timers().isSet(timer), "a timer ends the lease, unless it is frozen");
  }

  private void extend(RenewedLease later) {
    if (isLive() && later.deadlineNanos() - lease.deadlineNanos() > 0) {
      lease = later;
    }
    assess();
  }

  /** When the next renewal has been unanswered for half an interval. */
  private long overdueNanos() {
    return renewal.sentAt().nanos() + intervalNanos * 3 / 2;
  }

  private long limitNanos() {
    return renewal.sentAt().nanos() + settings.maxNanos();
  }

  private static long earlier(long a, long b) {
    return a - b < 0 ? a : b;
  }
}
