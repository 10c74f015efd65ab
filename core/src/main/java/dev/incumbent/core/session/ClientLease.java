package dev.incumbent.core.session;

import dev.incumbent.core.protocol.Invariant;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * Computes the session's deadline from the send times of its acknowledged renewals.
 *
 * <p>Guarantees: the arithmetic of S-2 and S-7, and lease rule 4. A lease that was once seen to be
 * invalid is lost, and a later acknowledgement starts a new generation of leaderships instead of
 * reviving it. Not thread-safe.
 *
 * <pre>
 * isHeld  event                                next   effect
 * false   acknowledged before its deadline     true   a new generation starts
 * false   acknowledged too late                false
 * true    acknowledged, with a later deadline  true   extended; jeopardy is reassessed
 * true    half of the earned time has passed   true   in jeopardy
 * true    no longer valid                      false  the generation is permanently lost
 * true    session ended                        false  the generation is permanently lost
 * </pre>
 */
final class ClientLease {
  private static final int MAX_OUTSTANDING = 64;
  private static final ClientTimers.Key TIMER = new ClientTimers.Key(ClientTimers.Kind.LEASE, 0);
  private static final ClientTimers.Key JEOPARDY =
      new ClientTimers.Key(ClientTimers.Kind.JEOPARDY, 0);

  private final ClientStep step;
  private final Runnable lost;

  /**
   * The send times of this session's unanswered renewals, by number. A lease counts from the send,
   * because the coordinator's TTL cannot have started earlier. An answer also removes the older
   * ones, which could only earn less. Beyond 64, the oldest is dropped, and its answer earns
   * nothing.
   */
  private final TreeMap<Long, ClockReading> sent = new TreeMap<>();

  /**
   * What the best acknowledged renewal has earned. Empty before the first, and from a loss until
   * the next acknowledgement. If present, it is valid at the time of the current step.
   */
  private Optional<RenewedLease> lease = Optional.empty();

  /** The number of the newest renewal. It continues across sessions, so no number is used twice. */
  private long lastNumber;

  /**
   * Counts the periods in which the lease was held without a gap; 0 before the first. A leadership
   * is valid only in the generation of its grant, so a lease that returns revives none.
   */
  private long generation;

  /**
   * By how much the TTL granted to this session is shorter than the configured one. Deadlines are
   * computed from the configured TTL, so this is subtracted from each.
   */
  private long shortenedNanos;

  /**
   * What the host was last told about this generation, so that only changes are reported. False
   * while no lease is held.
   */
  private boolean inJeopardy;

  /**
   * @param lost run after the actions that report a generation's loss to the host
   */
  ClientLease(ClientStep step, Runnable lost) {
    this.step = step;
    this.lost = lost;
  }

  /** Numbers a renewal, and records the current time as its send time. */
  long next() {
    lastNumber++;
    sent.put(lastNumber, step.now());
    if (sent.size() > MAX_OUTSTANDING) {
      sent.pollFirstEntry();
    }
    return lastNumber;
  }

  /** Whether a renewal is unanswered. */
  boolean hasUnanswered() {
    return !sent.isEmpty();
  }

  /**
   * Uses the shorter of the requested TTL and the granted one.
   *
   * @param grantedNanos the TTL that the coordinator granted
   */
  void granted(long grantedNanos) {
    shortenedNanos = Math.max(0, step.settings().ttlNanos() - grantedNanos);
  }

  /** Handles an acknowledgement. Returns false if it is unknown, too late, or superseded. */
  boolean acknowledged(long number) {
    ClockReading sentAt = sent.get(number);
    sent.headMap(number, true).clear();
    if (sentAt == null) {
      return false;
    }
    RenewedLease earned = earned(sentAt);
    if (!earned.validAt(step.now())) {
      return false;
    }
    if (lease.isEmpty()) {
      generation++;
    } else if (earned.deadlineNanos() - lease.get().deadlineNanos() <= 0) {
      return false;
    }
    lease = Optional.of(earned);
    step.act(new ClientAction.LeaseMoved(generation, earned));
    step.timers().set(TIMER, earned.deadlineNanos(), this::check);
    step.timers().set(JEOPARDY, earned.jeopardyNanos(), this::assess);
    assess();
    return true;
  }

  /** Discards an acknowledgement whose change number has not been processed (lease rule 5). */
  void ignored(long number) {
    sent.headMap(number, true).clear();
  }

  /** Marks the lease as lost if it is no longer valid. Called first in every step. */
  void check() {
    if (isHeld() && !lease.get().validAt(step.now())) {
      lose();
    }
  }

  /** Marks the lease as lost if a user thread saw this generation expire. */
  void seenExpired(long expired) {
    if (isHeld() && generation == expired) {
      lose();
    }
  }

  /** Marks the lease as lost because the session has ended. */
  void sessionGone() {
    sent.clear();
    shortenedNanos = 0;
    if (isHeld()) {
      lose();
    }
  }

  boolean isHeld() {
    return lease.isPresent();
  }

  /** The lease, if it is currently valid. */
  Optional<RenewedLease> lease() {
    return lease;
  }

  /** Whether the lease is valid, but half of its earned time has passed without a renewal. */
  boolean inJeopardy() {
    return inJeopardy;
  }

  OptionalLong deadlineNanos() {
    return lease.map(l -> OptionalLong.of(l.deadlineNanos())).orElseGet(OptionalLong::empty);
  }

  /** The generation that a leadership granted now belongs to. */
  long generation() {
    return generation;
  }

  void checkInvariants() {
    Invariant.check(lease.stream().allMatch(it -> it.validAt(step.now())), "a held lease is valid");
    Invariant.check(isHeld() == step.timers().isSet(TIMER), "a timer ends a held lease");
    Invariant.check(isHeld() || !inJeopardy, "only a held lease is in jeopardy");
  }

  private RenewedLease earned(ClockReading sentAt) {
    long deadline = step.settings().timings().deadlineNanos(sentAt.nanos()) - shortenedNanos;
    return new RenewedLease(sentAt, deadline, step.settings().maxWallGainMillis());
  }

  private void assess() {
    boolean now = lease.filter(held -> held.inJeopardyAt(step.now())).isPresent();
    if (now != inJeopardy) {
      inJeopardy = now;
      step.act(new ClientAction.Jeopardy(generation, now));
      String status =
          now
              ? "is in jeopardy: its deadline is in " + leftMillis() + " ms"
              : "is no longer in jeopardy";
      ClientAction.Log.Kind kind =
          now ? ClientAction.Log.Kind.OUTAGE : ClientAction.Log.Kind.OUTAGE_OVER;
      step.act(new ClientAction.Log(kind, "the session " + status));
    }
  }

  private long leftMillis() {
    return lease.map(held -> held.remainingNanos(step.now())).orElse(0L) / 1_000_000;
  }

  private void lose() {
    lease = Optional.empty();
    inJeopardy = false;
    step.timers().cancel(TIMER);
    step.timers().cancel(JEOPARDY);
    step.act(new ClientAction.LeaseLost(generation));
    lost.run();
  }
}
