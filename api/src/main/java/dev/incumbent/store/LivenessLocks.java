package dev.incumbent.store;

import java.util.Collections;
import java.util.Set;
import java.util.TreeSet;

/**
 * Locks that a store releases as soon as their owner's connection closes, such as PostgreSQL's
 * advisory locks and MySQL's user-level locks. Fast failover uses them to detect a crashed leader
 * before its lease expires (L-1).
 *
 * <p>Each client holds one lock, under a random key. Not guaranteed: that the owner of a released
 * lock is dead. A released lock therefore ends only fenced leaderships (S-3).
 *
 * <p>Threading and errors are the same as for {@link LeaseStore}.
 */
public interface LivenessLocks {
  /** Receives changes of this client's own lock, in order and one at a time. */
  interface Owner {
    /**
     * The lock is held under this key. After a loss the store acquires the same key again as soon
     * as it can, or a new one if a session that the server has not yet ended keeps the old one.
     */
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
   * @param server identifies the server that replied; changes after each restart or failover
   * @param held the probed keys that some client holds
   */
  record Probe(String server, Set<Long> held) {
    public Probe {
      held = Collections.unmodifiableSet(new TreeSet<>(held));
    }
  }

  /** Registers the receiver. Called once, before {@link LeaseStore#onChange}; does not block. */
  void onOwnLock(Owner owner);

  /**
   * Signals that a candidate has enabled fast failover. A store whose lock has a cost can wait for
   * this before it acquires the lock. Called for each such campaign, after {@link #onOwnLock}; does
   * not block.
   */
  default void requestOwnLock() {}

  /**
   * Signals whether this client is idle: no record advertises its lock, and no candidate wants to.
   * A store that polls for a loss may then poll rarely, but must check as soon as that ends.
   * Initially false; does not block.
   */
  default void setIdle(boolean isIdle) {}

  /** Determines in one request which of these locks are currently held. It keeps none of them. */
  Probe probe(Set<Long> keys);
}
