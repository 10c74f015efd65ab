package dev.incumbent.store;

import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;

/**
 * Locks that a store releases as soon as their owner's connection closes, such as PostgreSQL's
 * advisory locks. Fast failover uses them to detect a crashed leader before its lease ends (L-1).
 *
 * <p>Each client holds one lock, under a random key. NOT promised: that the owner of a released
 * lock is dead. Only fenced leaderships are ended by it (S-3).
 *
 * <p>Threads and errors: as for {@link LeaseStore}.
 */
public interface LivenessLocks {
  /** Receives changes of this client's own lock, in order, on a thread of the store's. */
  interface Owner {
    /** The lock is held. After a loss the store acquires the same key again as soon as it can. */
    void acquired(long key);

    /** The connection that held the lock is gone. */
    void lost();

    /**
     * This client will never hold a lock.
     *
     * @param reason the cause, for a warning in the log
     */
    void unavailable(String reason);
  }

  /**
   * The result of {@link #probe}.
   *
   * @param server names the server that answered; another name after each restart or failover
   * @param held those of the keys that a client holds
   */
  record Probe(String server, Set<Long> held) {
    public Probe {
      held = Collections.unmodifiableSet(new TreeSet<>(held));
    }
  }

  /** Registers the receiver. Called once, before {@link LeaseStore#onChange}; does not block. */
  void onOwnLock(Owner owner);

  /** Finds out which of these locks are held now, in one request. Keeps none of them. */
  Probe probe(Set<Long> keys);
}
