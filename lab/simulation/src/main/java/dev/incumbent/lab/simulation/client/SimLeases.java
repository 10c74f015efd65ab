package dev.incumbent.lab.simulation.client;

import dev.incumbent.core.session.ClientEvent;
import dev.incumbent.core.session.ClockReading;
import dev.incumbent.core.session.GenerationLease;
import dev.incumbent.core.session.RenewedLease;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The leases of a client's generations, as the threads of its users read them. */
public final class SimLeases {
  /** Publishes a {@link GenerationLease}, where one thread is all threads. */
  static final class SimLease {
    private GenerationLease lease;
    private final Runnable seenExpired;

    SimLease(GenerationLease lease, Runnable seenExpired) {
      this.lease = lease;
      this.seenExpired = seenExpired;
    }

    /** What a clock's reading alone would say. */
    GenerationLease now() {
      return lease;
    }

    /** One of its own for a leadership that holds the lease as it is, and is never moved. */
    SimLease frozen() {
      return new SimLease(lease, () -> {});
    }

    /** One of its own for a leadership that has ended. */
    static SimLease lost() {
      return new SimLease(GenerationLease.LOST, () -> {});
    }

    /** The time left, as a user's thread is told it. */
    long remainingNanos(ClockReading now) {
      boolean wasLost = lease.isLost();
      lease = lease.askedAt(now);
      if (lease.isLost() && !wasLost) {
        seenExpired.run();
      }
      return lease.remainingNanos(now);
    }
  }

  private final SimClient client;
  private final TreeMap<Long, SimLease> byGeneration = new TreeMap<>();

  SimLeases(SimClient client) {
    this.client = client;
  }

  @Nullable SimLease find(long generation) {
    return byGeneration.get(generation);
  }

  /** Whether a lease is valid, by the clocks' reading alone. */
  public boolean anyValid() {
    ClockReading now = client.machine().clock().read();
    return byGeneration.values().stream().anyMatch(it -> it.lease.remainingNanos(now) > 0);
  }

  boolean moved(long generation, RenewedLease later) {
    Runnable seenExpired = () -> client.tell(new ClientEvent.LeaseSeenExpired(generation));
    SimLease held = byGeneration.get(generation);
    if (held == null) {
      byGeneration.put(generation, new SimLease(GenerationLease.of(later), seenExpired));
      return true;
    }
    held.lease = held.lease.renewedBy(later);
    if (held.lease.isLost()) {
      seenExpired.run();
    }
    return !held.lease.isLost();
  }

  boolean lost(long generation) {
    SimLease held = byGeneration.remove(generation);
    if (held != null) {
      held.lease = GenerationLease.LOST;
    }
    return held != null;
  }
}
