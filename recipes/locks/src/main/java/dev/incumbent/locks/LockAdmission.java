package dev.incumbent.locks;

import dev.incumbent.election.Coordinator;
import dev.incumbent.election.CoordinatorHealth;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.Elections;
import dev.incumbent.election.Freshness;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Limits the campaigns of one client and group that wait for the store or a fence (K-13). Further
 * callers wait here, where giving up costs the store nothing. Named locks count as one group.
 *
 * <p>Threads: an instance exists only while it has tickets, and its entry in {@link #IN_USE} guards
 * it.
 */
final class LockAdmission {
  private static final int MIN_LIMIT = 4;
  private static final int INITIAL_LIMIT = 32;
  private static final int MAX_LIMIT = 64;
  private static final long PROBE_MILLIS = 20;

  /** If a faster grant finds no caller, the wait was too short, which is no sign of overload. */
  private static final long PROMPT_NANOS = 50_000_000;

  /** A claim that takes this long after an unclean end probably waits for the former holder. */
  private static final long BLOCKED_CLAIM_MILLIS = 2_000;

  private static final ConcurrentHashMap<ClientGroup, LockAdmission> IN_USE =
      new ConcurrentHashMap<>();

  private static final AtomicLong TICKETS = new AtomicLong();

  private record ClientGroup(Coordinator coordinator, String name) {}

  private final ClientGroup group;
  private final Set<LockTicket> holders = new LinkedHashSet<>();
  private final Set<LockTicket> others = new LinkedHashSet<>();

  /** Moved here from {@link #others} for lack of time, so that no turn has to scan them again. */
  private final TreeSet<LockTicket> passedOver = new TreeSet<>(LockAdmission::byDeadline);

  private final Set<LockTicket> admitted = new LinkedHashSet<>();
  private double limit = INITIAL_LIMIT;
  private long typicalNanos;
  private int probes;
  private @Nullable Future<?> timer;

  private LockAdmission(ClientGroup group) {
    this.group = group;
  }

  /** One attempt's place, first among the waiters and then within the limit. */
  static final class LockTicket {
    private final ClientGroup group;
    private final long number = TICKETS.incrementAndGet();
    private final LockAttempt attempt;
    private final long deadlineNanos;
    private final long waitNanos;
    private final CountDownLatch turn = new CountDownLatch(1);
    volatile boolean isWaiting;
    volatile long startNanos = System.nanoTime(); // Of the wait, and then of the campaign.

    LockTicket(Coordinator coordinator, String name, LockAttempt attempt, long deadlineNanos) {
      group = new ClientGroup(coordinator, name);
      this.attempt = attempt;
      this.deadlineNanos = deadlineNanos;
      waitNanos = deadlineNanos - System.nanoTime();
    }

    /** Returns whether the attempt may campaign. In any case, the ticket must be released. */
    boolean await(boolean holdsKey) throws InterruptedException {
      update(group, it -> (holdsKey ? it.holders : it.others).add(this));
      isWaiting = turn.getCount() > 0;
      isWaiting = !turn.await(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
      return !isWaiting;
    }

    void granted(boolean isWanted) {
      update(group, it -> it.granted(this, isWanted));
    }

    /** Finds out whether the attempt waits for its own election, and not for the store. */
    private void checkBlocked(Consumer<Boolean> done) {
      var read = attempt.config.find(attempt.campaign.election(), Freshness.STALE);
      var found =
          read.thenApply(it -> it.value().filter(e -> isBlocked(e, it.ageMillis().orElse(0))));
      var unused = found.thenApply(Optional::isPresent).exceptionally(e -> false).thenAccept(done);
    }

    private boolean isBlocked(Elections.Listed election, long ageMillis) {
      ElectionView view = election.view();
      long millis = (System.nanoTime() - startNanos) / 1_000_000;
      var candidate = attempt.campaign.candidate();
      int place = view.queue().stream().map(it -> it.candidate()).toList().indexOf(candidate);
      boolean wasLost = !view.history().isEmpty() && !view.history().get(0).reason().clean();
      // What the client knew before this campaign says nothing about the store.
      return (place >= 0 || ageMillis <= millis)
          && (attempt.findRival(election).isPresent()
              || (place != 0 && !view.queue().isEmpty() && view.holder().isEmpty())
              || view.conditions().paused()
              || view.conditions().lockDelay().isPresent()
              || (wasLost && millis > BLOCKED_CLAIM_MILLIS));
    }

    void release() {
      update(
          group,
          it ->
              Stream.of(it.holders, it.others, it.passedOver, it.admitted)
                  .forEach(set -> set.remove(this)));
    }
  }

  private static void update(ClientGroup group, Consumer<LockAdmission> change) {
    IN_USE.compute(
        group,
        (any, known) -> {
          LockAdmission admission = known == null ? new LockAdmission(group) : known;
          change.accept(admission);
          admission.admit();
          return admission.admitted.isEmpty() && admission.probes == 0 ? null : admission;
        });
  }

  private boolean hasWaiters() {
    return !holders.isEmpty() || !others.isEmpty() || !passedOver.isEmpty();
  }

  private void admit() {
    while (hasWaiters() && admitted.size() < limit) {
      LockTicket next = holders.isEmpty() ? nextOther() : removeFirst(holders);
      admitted.add(next);
      next.turn.countDown();
    }
    if (hasWaiters() && timer == null) {
      timer =
          LockAttempt.TIMER.scheduleWithFixedDelay(
              this::poll, 0, PROBE_MILLIS, TimeUnit.MILLISECONDS);
    } else if (!hasWaiters() && timer != null) {
      timer.cancel(false);
      timer = null;
    }
  }

  /** Under overload, the first in line is about to give up, so its grant would be wasted. */
  private LockTicket nextOther() {
    while (!others.isEmpty() && (passedOver.isEmpty() || !hasTime(passedOver.last()))) {
      LockTicket first = removeFirst(others);
      if (hasTime(first)) {
        return first;
      }
      passedOver.add(first);
    }
    return removeFirst(passedOver.descendingSet());
  }

  private boolean hasTime(LockTicket ticket) {
    return ticket.deadlineNanos - System.nanoTime() - 2 * typicalNanos > ticket.waitNanos / 4;
  }

  private static LockTicket removeFirst(Set<LockTicket> tickets) {
    LockTicket first = tickets.iterator().next();
    tickets.remove(first);
    return first;
  }

  private static int byDeadline(LockTicket a, LockTicket b) {
    long later = a.deadlineNanos - b.deadlineNanos;
    return Long.signum(later == 0 ? a.number - b.number : later);
  }

  /** On a slow store, the limit settles where about one grant in 17 comes too late. */
  private void granted(LockTicket ticket, boolean isWanted) {
    if (admitted.remove(ticket) && hasWaiters()) {
      long nanos = System.nanoTime() - ticket.startNanos;
      typicalNanos += (nanos - typicalNanos) / 8;
      if (isWanted) {
        limit = Math.min(limit + (nanos < ticket.waitNanos / 4 ? 1 : 1 / 32.0), MAX_LIMIT);
      } else if (nanos > PROMPT_NANOS) {
        limit = Math.max(limit - 0.5, MIN_LIMIT);
      }
    }
  }

  private void poll() {
    CoordinatorHealth.State state = group.coordinator.health().state();
    if (state == CoordinatorHealth.State.CLOSED) {
      update(group, it -> it.admitted.clear()); // The waiters' campaigns then fail (K-9).
    } else if (state == CoordinatorHealth.State.AVAILABLE) {
      update(group, it -> it.probe(it.probes == 0 ? 1 : 0));
    }
  }

  /** Looks for campaigns that wait for a holder: one at a time, and two more for each one found. */
  private void probe(int count) {
    for (LockTicket ticket : admitted.stream().limit(count).toList()) {
      admitted.remove(ticket);
      admitted.add(ticket);
      probes++;
      Consumer<Boolean> done =
          isBlocked ->
              update(
                  group,
                  it -> {
                    it.probes--;
                    it.probe(isBlocked && it.admitted.remove(ticket) ? 2 : 0);
                  });
      LockAttempt.TIMER.execute(() -> ticket.checkBlocked(done));
    }
  }
}
