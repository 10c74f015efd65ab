package dev.incumbent.coordinators.jdbc;

import dev.incumbent.store.LivenessLocks;
import java.security.SecureRandom;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.Optional;
import java.util.Set;

/**
 * Liveness locks that belong to a database session: this client's key, and what its owner was last
 * told. A subclass has the SQL.
 *
 * <p>Threads: {@link #probe} by any; the owner's side by the thread of the {@link
 * DedicatedConnection}.
 */
abstract class SessionLocks implements LivenessLocks {
  final long key = new SecureRandom().nextLong();

  private final JdbcLeaseStore store;
  private volatile Optional<Owner> owner = Optional.empty();
  private boolean held;

  SessionLocks(JdbcLeaseStore store) {
    this.store = store;
  }

  /** Fails on a server that is not the primary, where a free lock means nothing. */
  abstract Probe probe(Connection connection, Set<Long> keys) throws SQLException;

  @Override
  public final Probe probe(Set<Long> keys) {
    return store.reading(session -> probe(session.connection(), keys), "the liveness locks");
  }

  @Override
  public final void onOwnLock(Owner receiver) {
    owner = Optional.of(receiver);
  }

  /** Notifies the owner if that is a change. */
  final void setHeld(boolean isHeld) {
    if (isHeld != held) {
      held = isHeld;
      owner.ifPresent(isHeld ? it -> it.acquired(key) : Owner::lost);
    }
  }

  final void reportUnavailable(String reason) {
    owner.ifPresent(it -> it.unavailable(reason));
  }
}
