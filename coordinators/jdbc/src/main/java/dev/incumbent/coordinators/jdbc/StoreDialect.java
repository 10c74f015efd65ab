package dev.incumbent.coordinators.jdbc;

import dev.incumbent.coordinators.jdbc.internal.SqlStates;
import dev.incumbent.election.BackendReport;
import dev.incumbent.election.ElectionName;
import dev.incumbent.store.Sighting;
import dev.incumbent.store.StoreCapabilities;
import java.sql.Connection;
import java.sql.Driver;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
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
  /** The name in the JDBC URL, such as {@code postgresql}. */
  String name();

  /** The idempotent statements that create the tables, in order. */
  List<String> schema();

  /** The statement that creates the schema of the tables, if the user named one. */
  default Optional<String> createSchema() {
    return Optional.empty();
  }

  /** Throws if new tables, or a new cluster id, would duplicate existing ones. */
  default void requireNoOtherTables(Connection connection) throws SQLException {}

  /** Logs what is suspicious about the tables; called once, after they were found. */
  default void inspectTables(Connection connection, String label) throws SQLException {}

  /** Reads the settings that decide whether a commit survives a crash. */
  BackendReport inspect(Connection connection) throws SQLException;

  /** See {@link BackendReport#oldSnapshot}. */
  default Optional<String> findOldSnapshot(Connection connection) {
    return Optional.empty();
  }

  /** Whether the database pushes changes, and how often it is polled. */
  StoreCapabilities capabilities();

  /** The connection properties for one of {@code servers} servers that are tried in turn. */
  Properties properties(StoreTimeouts timeouts, int servers);

  /** The URL to pass to the driver. */
  default String url(String given, StoreTimeouts timeouts) {
    return given;
  }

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

  /** The identity of the database that the URL currently resolves to. */
  default DatabasePlace place(String url) {
    return DatabasePlace.UNKNOWN;
  }

  /** Configures a new connection's durability and lock timeout. */
  void prepare(Connection connection, StoreTimeouts timeouts) throws SQLException;

  /**
   * Like {@link #prepare}, for a connection of the application's pool, which is aborted before it
   * is returned. If the driver cannot abort, override this to change only what the pool resets.
   */
  default void prepareBorrowed(Connection connection, StoreTimeouts timeouts) throws SQLException {
    prepare(connection, timeouts);
  }

  /**
   * The query for one election, which is its parameter. The columns are the server (as in {@link
   * Sighting}), version, token, holder, body and cluster id. A NULL version means no record, and no
   * row means no cluster id. A NULL server means that the connection has moved to another server,
   * or that the server has become read-only.
   */
  default String read() {
    return StoreStatements.READ;
  }

  /** Checks that the current row of {@link #read} is not another election's. */
  default void requireName(ElectionName election, ResultSet row) throws SQLException {}

  /** The statements for several elections at a time; empty if each call is sent on its own. */
  default Optional<BatchStatements> batches() {
    return Optional.empty();
  }

  /** Adapts a {@link NameQuery}, which a server should cancel before the connection times out. */
  default String list(String query, StoreTimeouts timeouts) {
    return query;
  }

  /** Adapts a {@link NameQuery} to a column that may not sort by character. */
  default String inBinaryOrder(Connection connection, String query) throws SQLException {
    return query;
  }

  /**
   * The condition for a prefix, which is each parameter. It must bound an index scan from above.
   */
  String startsWith();

  default String ping() {
    return StoreStatements.PING;
  }

  /**
   * Whether {@link #insert} and {@link #update} have one more parameter: the required server, or
   * empty for any.
   */
  default boolean namesServer() {
    return false;
  }

  /** The query for the cluster id; it returns no row if there is none. */
  default String findCluster() {
    return StoreStatements.FIND_CLUSTER;
  }

  /** The insert of the cluster id, for {@link #change}. Fails as a duplicate if one exists. */
  default String nameCluster() {
    return StoreStatements.NAME_CLUSTER;
  }

  /** Parameters: election, version, token, holder and body. Leaves an existing row unchanged. */
  String insert(StoreTimeouts timeouts);

  /** Parameters: version, token, holder, body, election, expected version and cluster id. */
  String update(StoreTimeouts timeouts);

  /**
   * Runs an insert or update; returns once its change is on disk.
   *
   * @return whether it changed a row
   */
  boolean change(PreparedStatement statement) throws SQLException;

  /** Whether the login or a privilege was refused: nothing was done, and a retry will not help. */
  boolean isDenied(SQLException failure);

  /** Opens a connection to one server. */
  default @Nullable Connection connect(Driver driver, String url, Properties properties)
      throws SQLException {
    return driver.connect(url, properties);
  }

  /**
   * Whether this connection would repeat the error even after its cause is gone. A session keeps
   * its user after a rotation, and PostgreSQL hides the tables of a schema that it may not use.
   */
  default boolean needsNewConnection(SQLException failure) {
    return SqlStates.isReadOnly(failure)
        || isDenied(failure)
        || SqlStates.isNoTableInSchema(failure);
  }

  /** Whether a change failed because another process or session kept a lock. */
  default boolean isLockedOut(SQLException failure) {
    return false;
  }

  /** A sentence that names the lock's current holder. */
  default String explainLockout(String url) {
    return "";
  }

  /** Advice to append to this error's message; empty if there is none. */
  String hint(SQLException failure);
}
