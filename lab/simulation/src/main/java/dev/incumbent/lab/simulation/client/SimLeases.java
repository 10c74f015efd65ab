package dev.incumbent.lab.simulation.client;

import dev.incumbent.core.session.ClientEvent;
import dev.incumbent.core.session.ClockReading;
import dev.incumbent.core.session.GenerationLease;
import dev.incumbent.core.session.RenewedLease;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A client's leases by session generation, as application threads read them. */
public final class SimLeases {
  /**
   * Holds a {@link GenerationLease}. It needs no synchronization, since the simulation has one
   * thread.
   */
  static final class SimLease {
    private GenerationLease lease;
    private final Runnable onSeenExpired;

    SimLease(GenerationLease lease, Runnable onSeenExpired) {
      this.lease = lease;
      this.onSeenExpired = onSeenExpired;
    }

    /** The lease as it is. Unlike {@link #remainingNanos}, this never marks it as lost. */
    GenerationLease peek() {
      return lease;
    }

    /** A private copy for a leadership whose deadline is frozen. Renewals do not extend it. */
    SimLease frozen() {
      return new SimLease(lease, () -> {});
    }

    /** Extends it, unless it was seen to expire. That is then reported again. */
    boolean extend(RenewedLease later) {
      lease = lease.renewedBy(later);
      if (lease.isLost()) {
        onSeenExpired.run();
      }
      return !lease.isLost();
    }

    /** A private lease for a leadership that has ended. */
    static SimLease lost() {
      return new SimLease(GenerationLease.LOST, () -> {});
    }

    /**
     * The remaining time as an application thread sees it. Seeing it expired marks the lease as
     * lost.
     */
    long remainingNanos(ClockReading now) {
      boolean wasLost = lease.isLost();
      lease = lease.askedAt(now);
      if (lease.isLost() && !wasLost) {
        onSeenExpired.run();
      }
      return lease.remainingNanos(now);
    }
  }

  private final SimClient client;
  private final TreeMap<Long, SimLease> byGeneration = new TreeMap<>();
  private @Nullable RenewedLease lastRenewal;

  SimLeases(SimClient client) {
    this.client = client;
  }

  @Nullable SimLease find(long generation) {
    return byGeneration.get(generation);
  }

  /** The last renewal that was acknowledged, in any generation. There must have been one. */
  public RenewedLease lastRenewal() {
    return Objects.requireNonNull(lastRenewal);
  }

  /** Whether any lease is valid by the clocks alone. */
  public boolean anyValid() {
    ClockReading now = client.machine().clock().read();
    return byGeneration.values().stream().anyMatch(it -> it.lease.remainingNanos(now) > 0);
  }

  void renew(long generation, RenewedLease renewed) {
    lastRenewal = renewed;
    Runnable onSeenExpired = () -> client.deliver(new ClientEvent.LeaseSeenExpired(generation));
    SimLease held = byGeneration.get(generation);
    if (held == null) {
      byGeneration.put(generation, new SimLease(GenerationLease.of(renewed), onSeenExpired));
    } else {
      held.extend(renewed);
    }
  }

  void markLost(long generation) {
    SimLease held = byGeneration.remove(generation);
    if (held != null) {
      held.lease = GenerationLease.LOST;
    }
  }
}
