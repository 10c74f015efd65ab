package dev.incumbent.coordinators.jdbc;

import dev.incumbent.election.BackendReport;
import dev.incumbent.store.Sighting;
import dev.incumbent.store.StoreCapabilities;
import java.sql.Connection;
import java.sql.Driver;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import org.jspecify.annotations.Nullable;

/**
 * The SQL and behaviour that differ between databases. A record is changed by one autocommit
 * statement, so the process cannot pause between taking the lock and committing.
 */
interface StoreDialect {
  /** As in its URL: {@code postgresql}. */
  String name();

  /** The statements that make the tables, in order; each may be run again. */
  List<String> schema();

  /** The statement that creates the schema of the tables, if the user named one. */
  default Optional<String> createSchema() {
    return Optional.empty();
  }

  /** Logs what is suspicious about the tables; called once, after they were found. */
  default void inspectTables(Connection connection, String label) throws SQLException {}

  /** Reads the settings that decide whether a commit survives a crash. */
  BackendReport inspect(Connection connection) throws SQLException;

  /** See {@link BackendReport#oldSnapshot}. */
  default Optional<String> findOldSnapshot(Connection connection) {
    return Optional.empty();
  }

  /** How it is told of changes, or polled. */
  StoreCapabilities capabilities();

  /** What the driver is told besides the URL, for one of so many servers that are tried in turn. */
  Properties properties(StoreTimeouts timeouts, int servers);

  /** The URL that the driver is given. */
  String url(String given, StoreTimeouts timeouts);

  /** Fails fast if no server is listening, where the driver would keep retrying. */
  default void reach(String url, StoreTimeouts timeouts) throws SQLException {}

  /**
   * Registers this store as a user of the database, where a process must coordinate its users.
   *
   * @return the action that unregisters it, once all connections are closed
   * @throws IllegalArgumentException if another user in this process conflicts with it
   */
  default Runnable enter(JdbcAddress address) {
    return () -> {};
  }

  /** What the URL leads to now. */
  default DatabasePlace place(String url) {
    return DatabasePlace.UNKNOWN;
  }

  /** Makes a new connection ready: durability, how long it waits for locks. */
  void prepare(Connection connection, StoreTimeouts timeouts) throws SQLException;

  /**
   * The same for one of the application's pool. By default it is aborted before it goes back, as
   * most drivers can; the others change nothing in it that the pool does not put right.
   */
  default void prepareBorrowed(Connection connection, StoreTimeouts timeouts) throws SQLException {
    prepare(connection, timeouts);
  }

  /**
   * Takes the election; tells the server that answers, as {@link Sighting} has it, then version,
   * token, holder, body and cluster id. Without a version the election has no record; without a row
   * there is no cluster id. A server that is NULL is not the one that the connection was made with,
   * or may not be written any more.
   */
  default String read() {
    return StoreStatements.READ;
  }

  /** The statements for several elections at a time; empty if each call is sent on its own. */
  default Optional<BatchStatements> batches() {
    return Optional.empty();
  }

  /** Takes after, prefix, prefix, prefix and limit; tells the names of a page, in order. */
  default String list() {
    return StoreStatements.LIST;
  }

  /**
   * Whether {@link #insert} and {@link #update} take one more value: the server that must answer,
   * or empty for any.
   */
  default boolean namesServer() {
    return false;
  }

  /** Returns the cluster id, or no row. */
  default String findCluster() {
    return StoreStatements.FIND_CLUSTER;
  }

  /** Takes the cluster's id; is refused as a duplicate if there is one. For {@link #change}. */
  default String nameCluster() {
    return StoreStatements.NAME_CLUSTER;
  }

  /** Takes election, version, token, holder, body; changes nothing if the election has a row. */
  String insert(StoreTimeouts timeouts);

  /** Takes version, token, holder, body, election, the version it must have, and the cluster id. */
  String update(StoreTimeouts timeouts);

  /**
   * Runs an insert or update; returns once what it did is on disk.
   *
   * @return whether it changed a row
   */
  boolean change(PreparedStatement statement) throws SQLException;

  /** Whether a change that failed with this error surely took no effect. */
  boolean isSurelyNotDone(SQLException failure);

  /** Whether the login or a privilege was refused: nothing was done, and a retry will not help. */
  boolean isDenied(SQLException failure);

  /** Opens a connection to one server. */
  default @Nullable Connection connect(Driver driver, String url, Properties properties)
      throws SQLException {
    return driver.connect(url, properties);
  }

  /** Whether the error shows that the connection leads to a server that takes no writes. */
  default boolean isReadOnly(SQLException failure) {
    return false;
  }

  /**
   * Whether this connection would repeat the error even after its cause is gone. A session keeps
   * its user after a rotation, and PostgreSQL hides the tables of a schema that it may not use.
   */
  default boolean needsNewConnection(SQLException failure) {
    return isReadOnly(failure) || isDenied(failure) || isNoTable(failure);
  }

  boolean isNoTable(SQLException failure);

  /** A row, or a table, is there already. */
  boolean isDuplicate(SQLException failure);

  /** Whether a change failed because another process or session kept a lock. */
  default boolean isLockedOut(SQLException failure) {
    return false;
  }

  /** A sentence about who holds that lock now. */
  default String explainLockout(String url) {
    return "";
  }

  /** What people should know of this error besides its message; empty if nothing. */
  String hint(SQLException failure);
}
