package dev.incumbent.locks;

import java.util.LinkedHashSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Decides how many campaigns may wait for the store, and which caller campaigns next (K-13). It has
 * no thread, lock or clock of its own, and is not thread-safe.
 *
 * <p><b>The limit</b> is adaptive, with additive increase and additive decrease. A caller is
 * admitted while fewer campaigns count than the limit, which is a fraction from 4 to 64. Only a
 * grant that arrives while other callers wait changes it:
 *
 * <pre>
 * the grant finds   and took                           limit
 * its caller        less than a quarter of the wait    + 1
 * its caller        longer                             + 1/32
 * no caller         more than 50 ms                    - 1/2
 * no caller         at most 50 ms                      unchanged
 * </pre>
 *
 * <p>One late grant cancels 16 slow ones. So on a slow store, the limit settles where about one
 * grant in 17 comes too late.
 *
 * <p><b>The order</b> is: callers that already hold a lock; then those with time left, in order of
 * arrival; then the one with the latest deadline. A caller has time left if more than a quarter of
 * its wait would remain after two typical grants. The typical time is a moving average of the same
 * grants, in which the newest counts one eighth. A caller that was once passed over for lack of
 * time stays in the order of deadlines. If the latest of those has time again, it precedes the new
 * arrivals.
 *
 * <p>For example, if every caller waits for up to 1 s:
 *
 * <pre>
 * event                            limit   campaigns   typical   time left means more than
 * the start                        32      32            0 ms    250 ms
 * a grant after 80 ms              33      33           10 ms    270 ms
 * a grant after 410 ms             33.03   34           60 ms    370 ms
 * a grant after 1,020 ms, too late 32.53   33          180 ms    610 ms
 * </pre>
 *
 * @param <T> a caller's request
 */
final class AdmissionPolicy<T extends AdmissionPolicy.AdmissionRequest> {
  private static final int MIN_LIMIT = 4;
  private static final int INITIAL_LIMIT = 32;
  private static final int MAX_LIMIT = 64;
  private static final double FAST_GRANT_INCREASE = 1;
  private static final double SLOW_GRANT_INCREASE = 1 / 32.0;
  private static final double LATE_GRANT_DECREASE = 0.5;

  /** If a faster grant finds no caller, the wait was too short, which is no sign of overload. */
  private static final long PROMPT_NANOS = 50_000_000;

  /** Each grant moves the typical time by the difference, divided by this. */
  private static final int SMOOTHING = 8;

  /** How many typical grants a caller with time left can wait for, beyond its margin. */
  private static final int GRANTS_TO_SPARE = 2;

  /** One caller's wait. Requests are compared by identity. */
  static class AdmissionRequest {
    private static final int MARGINS_PER_WAIT = 4;

    /** Unique, and breaks ties between equal deadlines. */
    final long number;

    final long deadlineNanos;

    /**
     * A grant within this time is fast, and a caller with no more than this to spare is passed
     * over.
     */
    final long marginNanos;

    AdmissionRequest(long number, long nowNanos, long deadlineNanos) {
      this.number = number;
      this.deadlineNanos = deadlineNanos;
      marginNanos = (deadlineNanos - nowNanos) / MARGINS_PER_WAIT;
    }
  }

  private final LongSupplier clock;

  // A request is in at most one of the four sets. Those in the first three wait.
  private final Set<T> holders = new LinkedHashSet<>();
  private final Set<T> others = new LinkedHashSet<>();

  /** Moved here from {@link #others} for lack of time, so that no turn has to scan them again. */
  private final TreeSet<T> passedOver = new TreeSet<>(AdmissionPolicy::byDeadline);

  /** The campaigns that count against the limit. */
  private final Set<T> admitted = new LinkedHashSet<>();

  private double limit = INITIAL_LIMIT;
  private long typicalNanos;

  /**
   * @param clock the monotonic time in nanoseconds
   */
  AdmissionPolicy(LongSupplier clock) {
    this.clock = clock;
  }

  /** Queues a request. Like every change, it admits nothing until {@link #admit} is called. */
  void add(T request, boolean holdsKey) {
    (holdsKey ? holders : others).add(request);
  }

  /** Forgets a request, whether it waits or campaigns. */
  void remove(T request) {
    Stream.of(holders, others, passedOver, admitted).forEach(set -> set.remove(request));
  }

  boolean hasWaiters() {
    return !holders.isEmpty() || !others.isEmpty() || !passedOver.isEmpty();
  }

  /** Whether any campaign counts against the limit. */
  boolean hasCampaigns() {
    return !admitted.isEmpty();
  }

  /** Admits as many waiters as the limit allows, and passes each to {@code start}, in order. */
  void admit(Consumer<T> start) {
    while (hasWaiters() && admitted.size() < limit) {
      T next = holders.isEmpty() ? nextOther() : removeFirst(holders);
      admitted.add(next);
      start.accept(next);
    }
  }

  /**
   * Stops counting a campaign that has its grant, and adapts the limit.
   *
   * @param startNanos when the campaign started
   * @param isWanted whether a caller still waited for the grant
   */
  void granted(T request, long startNanos, boolean isWanted) {
    if (admitted.remove(request) && hasWaiters()) {
      long nanos = clock.getAsLong() - startNanos;
      typicalNanos += (nanos - typicalNanos) / SMOOTHING;
      if (isWanted) {
        double increase = nanos < request.marginNanos ? FAST_GRANT_INCREASE : SLOW_GRANT_INCREASE;
        limit = Math.min(limit + increase, MAX_LIMIT);
      } else if (nanos > PROMPT_NANOS) {
        limit = Math.max(limit - LATE_GRANT_DECREASE, MIN_LIMIT);
      }
    }
  }

  /** Stops counting a campaign, so that its grant changes nothing. Returns whether it counted. */
  boolean exempt(T request) {
    return admitted.remove(request);
  }

  void exemptAll() {
    admitted.clear();
  }

  /** Visits up to that many admitted campaigns, and puts them last, so that each has its turn. */
  void rotate(int count, Consumer<T> visit) {
    for (T request : admitted.stream().limit(count).toList()) {
      admitted.remove(request);
      admitted.add(request);
      visit.accept(request);
    }
  }

  /** Under overload, the first in line is about to give up, so its grant would be wasted. */
  private T nextOther() {
    while (!others.isEmpty() && (passedOver.isEmpty() || !hasTime(passedOver.last()))) {
      T first = removeFirst(others);
      if (hasTime(first)) {
        return first;
      }
      passedOver.add(first);
    }
    return removeFirst(passedOver.descendingSet());
  }

  private boolean hasTime(T request) {
    long leftNanos = request.deadlineNanos - clock.getAsLong();
    return leftNanos - GRANTS_TO_SPARE * typicalNanos > request.marginNanos;
  }

  private T removeFirst(Set<T> requests) {
    T first = requests.iterator().next();
    requests.remove(first);
    return first;
  }

  private static int byDeadline(AdmissionRequest a, AdmissionRequest b) {
    long later = a.deadlineNanos - b.deadlineNanos;
    return Long.signum(later == 0 ? a.number - b.number : later);
  }
}
