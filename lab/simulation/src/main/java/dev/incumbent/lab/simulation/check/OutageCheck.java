package dev.incumbent.lab.simulation.check;

import dev.incumbent.core.session.RenewedLease;
import dev.incumbent.election.ElectionName;
import dev.incumbent.lab.simulation.SimScenario;
import dev.incumbent.lab.simulation.client.SimLeadership;
import dev.incumbent.lab.simulation.runtime.Scheduler;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/**
 * Checks the leaderships that survive outages.
 *
 * <p>L-11: a leadership is invalid one TTL after another has claimed any of its confirming fences,
 * which is no later than that successor's last claim. Its deadline never passes the option's
 * duration after its last renewal. If a rollback brings its lease back into the record, the TTL
 * counts from the store's last renewal instead, but only until a fence that knows the leadership
 * rejects one of its writes (S-3).
 *
 * <p>A successor could claim just after any read. So without a renewal, it is also invalid one TTL
 * after the last read that confirmed it, on each fence.
 *
 * <p>S-7: once its deadline has passed, it is never valid again, even if nothing saw it expire.
 */
public final class OutageCheck {
  private static final class Survivor {
    private final SimLeadership leadership;
    private final TreeMap<String, Long> confirmedNanos = new TreeMap<>();
    private OptionalLong replacedNanos = OptionalLong.empty();
    private boolean hasExpired;
    private boolean wasRolledBack;

    Survivor(SimLeadership leadership) {
      this.leadership = leadership;
    }
  }

  private final Scheduler scheduler;
  private final SimScenario.Shape shape;
  private final List<Survivor> survivors = new ArrayList<>();

  OutageCheck(Scheduler scheduler, SimScenario.Shape shape) {
    this.scheduler = scheduler;
    this.shape = shape;
  }

  public void onGranted(SimLeadership leadership) {
    survivors.add(new Survivor(leadership));
  }

  /** The leadership has ended, or its process has crashed. */
  public void onEnded(SimLeadership leadership) {
    survivors.removeIf(it -> it.leadership == leadership);
  }

  /** The fence was read just now, and confirms the leadership. */
  public void onConfirmed(SimLeadership leadership, String fence) {
    survivors.stream()
        .filter(it -> it.leadership == leadership)
        .forEach(it -> it.confirmedNanos.put(fence, scheduler.now()));
  }

  /** A claim has replaced that of this grant. */
  public void onReplaced(String fence, String grant) {
    for (Survivor survivor : survivors) {
      if (survivor.replacedNanos.isEmpty()
          && survivor.leadership.promote().grant().grant().toString().equals(grant)
          && survivor.leadership.confirmingFences().contains(fence)) {
        survivor.replacedNanos = OptionalLong.of(scheduler.now());
      }
    }
  }

  /** The election's record was set back to an earlier version. */
  public void onRollback(ElectionName election) {
    survivors.forEach(it -> it.wasRolledBack |= it.leadership.election().equals(election.value()));
  }

  /** A fence has rejected the leadership's write as stale. No rollback excuses its validity now. */
  public void onRejected(SimLeadership leadership) {
    if (leadership.isValidByClock()) {
      throw new ViolationException("S-3", leadership + " is valid after a stale rejection");
    }
  }

  public void check() {
    for (Survivor survivor : survivors) {
      SimLeadership leadership = survivor.leadership;
      Optional<RenewedLease> lease = leadership.lease();
      long nanos = leadership.client().machine().clock().nanos();
      if (lease.isEmpty() || nanos - lease.get().deadlineNanos() >= 0) {
        survivor.hasExpired = true;
      } else if (survivor.hasExpired) {
        throw new ViolationException("S-7", leadership + " is valid again after it expired");
      } else {
        RenewedLease renewal = leadership.client().application().leases().lastRenewal();
        checkLimit(leadership, lease.get().deadlineNanos() - renewal.sentAt().nanos());
        if (shape.withinRateBound()) {
          checkFences(survivor, nanos - renewal.deadlineNanos() < 0);
        }
      }
    }
  }

  private void checkLimit(SimLeadership leadership, long nanos) {
    if (nanos > shape.maxOutageMillis() * Scheduler.MILLI) {
      throw new ViolationException(
          "L-11", leadership + " is valid until " + nanos + " ns after its last renewal");
    }
  }

  private void checkFences(Survivor survivor, boolean isRenewed) {
    if (survivor.replacedNanos.isPresent() && !(survivor.wasRolledBack && isRenewed)) {
      checkWithinTtl(survivor, survivor.replacedNanos.getAsLong(), "its successor's claim");
    }
    if (!isRenewed) {
      for (String fence : survivor.leadership.confirmingFences()) {
        long nanos = survivor.confirmedNanos.getOrDefault(fence, 0L);
        checkWithinTtl(survivor, nanos, "the last confirmation of " + fence);
      }
    }
  }

  private void checkWithinTtl(Survivor survivor, long fromNanos, String event) {
    long nanos = scheduler.now() - fromNanos;
    if (nanos > shape.ttlMillis() * Scheduler.MILLI) {
      throw new ViolationException(
          "L-11", survivor.leadership + " is valid " + nanos + " ns after " + event);
    }
  }
}
