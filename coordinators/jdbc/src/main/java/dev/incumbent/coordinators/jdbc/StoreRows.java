package dev.incumbent.coordinators.jdbc;

import dev.incumbent.codec.Bytes;
import dev.incumbent.coordinators.jdbc.BatchStatements.RowWrite;
import dev.incumbent.coordinators.jdbc.ConnectionPool.PooledConnection;
import dev.incumbent.election.ElectionName;
import dev.incumbent.store.Sighting;
import dev.incumbent.store.StoredRecord;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Optional;

/**
 * Reads and writes one election's row, on the connection that it is given. A write is one
 * autocommit statement whose {@code WHERE} clause names the version that it replaces. Thread-safe.
 *
 * <pre>
 * incumbent_election     election  the key
 *                        version   chosen by the protocol, different for each write
 *                        token     the last one granted; copied from the body for readability
 *                        holder    the candidate that leads, or empty; likewise
 *                        body      the election's state, in the protocol's format
 * incumbent_coordinator  cluster_id  random, created with the tables; identifies the token space
 * </pre>
 *
 * <p>The token is a counter in the body, which only the state machine increases: by one for each
 * grant, or above a floor. It never decreases, because each write replaces exactly the version from
 * which it was computed.
 */
record StoreRows(StoreDialect dialect, StoreTimeouts timeouts, StoreIdentity identity) {
  Sighting sight(PooledConnection session, ElectionName election) throws SQLException {
    try (PreparedStatement statement = session.connection().prepareStatement(dialect.read())) {
      statement.setString(1, election.value());
      try (ResultSet rows = statement.executeQuery()) {
        Optional<String> server = firstRow(rows, session.place().server());
        dialect.requireName(election, rows);
        return new Sighting(stored(rows), server);
      }
    }
  }

  /**
   * Moves to a read's first row, checks its server and cluster id, and returns the server.
   *
   * @param file the identity of the database file; empty for a server
   */
  Optional<String> firstRow(ResultSet rows, String file) throws SQLException {
    if (!rows.next()) {
      throw identity.otherCluster(Optional.empty());
    }
    String server = file.isEmpty() ? rows.getString(1) : file;
    if (server == null) {
      throw otherServer();
    }
    identity.requireSame(Optional.of(rows.getString(6)));
    return server.isEmpty() ? Optional.empty() : Optional.of(server);
  }

  static SQLException otherServer() {
    return new SQLException(
        "the server has become read-only, or a proxy has switched to another server", "08000");
  }

  static Optional<StoredRecord> stored(ResultSet rows) throws SQLException {
    long version = rows.getLong(2);
    return rows.wasNull()
        ? Optional.empty()
        : Optional.of(
            new StoredRecord(
                version, rows.getLong(3), rows.getString(4), Bytes.copyOf(rows.getBytes(5))));
  }

  /** Writes one row, and waits if it is locked. */
  boolean change(PooledConnection session, RowWrite write) throws SQLException {
    String there = session.place().server();
    if (!there.isEmpty() && !write.server().isEmpty() && !write.server().equals(there)) {
      return false;
    }
    Connection connection = session.connection();
    ElectionName election = write.election();
    StoredRecord next = write.next();
    boolean isNew = write.ifVersion() == 0;
    if (isNew) {
      identity.requireSame(StoreSchema.find(connection, dialect));
    }
    try (PreparedStatement statement =
        connection.prepareStatement(isNew ? dialect.insert(timeouts) : dialect.update(timeouts))) {
      int at = 1;
      if (isNew) {
        statement.setString(at++, election.value());
      }
      statement.setLong(at++, next.version());
      statement.setLong(at++, next.token());
      statement.setString(at++, next.holder());
      statement.setBytes(at++, next.body().toArray());
      if (!isNew) {
        statement.setString(at++, election.value());
        statement.setLong(at++, write.ifVersion());
        statement.setString(at++, identity.cluster().orElseThrow());
      }
      if (dialect.namesServer()) {
        statement.setString(at, write.server());
      }
      if (dialect.change(statement)) {
        return true;
      }
    }
    identity.requireSame(StoreSchema.find(connection, dialect));
    return false;
  }
}
