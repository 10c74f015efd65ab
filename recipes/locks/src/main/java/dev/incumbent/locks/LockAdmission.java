package dev.incumbent.locks;

import dev.incumbent.election.Coordinator;
import dev.incumbent.election.CoordinatorHealth;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.Elections;
import dev.incumbent.election.Freshness;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Limits the campaigns of one client and group that wait for the store or a fence (K-13). Further
 * callers wait here, where giving up costs the store nothing. Named locks count as one group.
 *
 * <p>{@link AdmissionPolicy} decides the limit and the order, and this class blocks and wakes the
 * callers. A campaign that waits for its own election does not load the store, so it should not
 * count. While callers wait, a timer therefore probes the admitted campaigns in turn, and exempts
 * those that are blocked.
 *
 * <p>Threads: an instance exists only while it has tickets, and its entry in {@link #IN_USE} guards
 * it.
 */
final class LockAdmission {
  private static final long PROBE_MILLIS = 20;

  /** A claim that takes this long after an unclean end probably waits for the former holder. */
  private static final long BLOCKED_CLAIM_MILLIS = 2_000;

  private static final ConcurrentHashMap<ClientGroup, LockAdmission> IN_USE =
      new ConcurrentHashMap<>();

  private static final AtomicLong TICKETS = new AtomicLong();

  private record ClientGroup(Coordinator coordinator, String name) {}

  private final ClientGroup group;
  private final AdmissionPolicy<LockTicket> policy = new AdmissionPolicy<>(System::nanoTime);
  private int probes; // Started, and not yet answered.
  private @Nullable Future<?> timer; // Set exactly while callers wait.

  private LockAdmission(ClientGroup group) {
    this.group = group;
  }

  /** One attempt's place, first among the waiters and then within the limit. */
  static final class LockTicket extends AdmissionPolicy.AdmissionRequest {
    private final ClientGroup group;
    private final LockAttempt attempt;
    private final CountDownLatch turn = new CountDownLatch(1);
    volatile boolean isWaiting;
    volatile long startNanos = System.nanoTime(); // Of the wait, and then of the campaign.

    LockTicket(Coordinator coordinator, String name, LockAttempt attempt, long deadlineNanos) {
      super(TICKETS.incrementAndGet(), System.nanoTime(), deadlineNanos);
      group = new ClientGroup(coordinator, name);
      this.attempt = attempt;
    }

    /** Returns whether the attempt may campaign. In any case, the ticket must be released. */
    boolean await(boolean holdsKey) throws InterruptedException {
      update(group, it -> it.policy.add(this, holdsKey));
      isWaiting = turn.getCount() > 0;
      isWaiting = !turn.await(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
      return !isWaiting;
    }

    void granted(boolean isWanted) {
      update(group, it -> it.policy.granted(this, startNanos, isWanted));
    }

    /** Finds out whether the attempt waits for its own election, and not for the store. */
    private void checkBlocked(Consumer<Boolean> done) {
      var read = attempt.config.find(attempt.campaign.election(), Freshness.STALE);
      var found =
          read.thenApply(it -> it.value().filter(e -> isBlocked(e, it.ageMillis().orElse(0))));
      var _ = found.thenApply(Optional::isPresent).exceptionally(_ -> false).thenAccept(done);
    }

    private boolean isBlocked(Elections.Listed election, long ageMillis) {
      ElectionView view = election.view();
      long millis = (System.nanoTime() - startNanos) / 1_000_000;
      var candidate = attempt.campaign.candidate();
      int place = view.queue().stream().map(it -> it.candidate()).toList().indexOf(candidate);
      boolean wasLost = !view.history().isEmpty() && !view.history().getFirst().reason().clean();
      // What the client knew before this campaign says nothing about the store.
      return (place >= 0 || ageMillis <= millis)
          && (attempt.findRival(election).isPresent()
              || (place != 0 && !view.queue().isEmpty() && view.holder().isEmpty())
              || view.conditions().paused()
              || view.conditions().lockDelay().isPresent()
              || (wasLost && millis > BLOCKED_CLAIM_MILLIS));
    }

    void release() {
      update(group, it -> it.policy.remove(this));
    }
  }

  private static void update(ClientGroup group, Consumer<LockAdmission> change) {
    IN_USE.compute(
        group,
        (_, known) -> {
          LockAdmission admission = known == null ? new LockAdmission(group) : known;
          change.accept(admission);
          admission.admit();
          return !admission.policy.hasCampaigns() && admission.probes == 0 ? null : admission;
        });
  }

  private void admit() {
    policy.admit(ticket -> ticket.turn.countDown());
    if (policy.hasWaiters() && timer == null) {
      timer =
          LockAttempt.TIMER.scheduleWithFixedDelay(
              this::poll, 0, PROBE_MILLIS, TimeUnit.MILLISECONDS);
    } else if (!policy.hasWaiters() && timer != null) {
      timer.cancel(false);
      timer = null;
    }
  }

  private void poll() {
    CoordinatorHealth.State state = group.coordinator.health().state();
    if (state == CoordinatorHealth.State.CLOSED) {
      update(group, it -> it.policy.exemptAll()); // The waiters' campaigns then fail (K-9).
    } else if (state == CoordinatorHealth.State.AVAILABLE) {
      update(group, it -> it.probe(it.probes == 0 ? 1 : 0));
    }
  }

  /** Looks for campaigns that wait for a holder: one at a time, and two more for each one found. */
  private void probe(int count) {
    policy.rotate(count, this::startProbe);
  }

  private void startProbe(LockTicket ticket) {
    probes++;
    Consumer<Boolean> done = isBlocked -> update(group, it -> it.probed(ticket, isBlocked));
    LockAttempt.TIMER.execute(() -> ticket.checkBlocked(done));
  }

  private void probed(LockTicket ticket, boolean isBlocked) {
    probes--;
    if (isBlocked && policy.exempt(ticket)) {
      probe(2);
    }
  }
}
