package dev.incumbent.cli.fence;

import com.google.gson.Gson;
import com.google.gson.JsonObject;
import dev.incumbent.cli.CommandFailedException;
import dev.incumbent.cli.GlobalOptions;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.fence.jdbc.ProtectedTable;
import dev.incumbent.fence.jdbc.SqlDialect;
import dev.incumbent.fence.jdbc.SqlWork;
import dev.incumbent.output.Output;
import dev.incumbent.spi.FenceSettings;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import javax.sql.DataSource;

/** Reads, changes and describes the protected tables of one PostgreSQL database. */
public final class ProtectedTables {
  private static final String LOCK_NOT_AVAILABLE = "55P03";
  private static final String NO_FENCE_TABLE = "55000";

  private final FenceLocation location;
  private final DataSource database;
  private final Duration timeout;

  /** A table's protection before and after a change. */
  record ProtectionChange(Optional<ProtectedTable> before, Optional<ProtectedTable> after) {}

  /**
   * The result of {@link #inspect}.
   *
   * @param names every protected table
   * @param problems a sentence for each table that is not fully protected
   * @param isBroken whether a trigger is disabled or cannot reach its fence
   */
  public record ProtectionReport(List<String> names, List<String> problems, boolean isBroken) {}

  /** Does not connect. Rejects any other database than PostgreSQL. */
  public ProtectedTables(FenceLocation location, GlobalOptions options) {
    requirePostgres(location);
    this.location = location;
    this.database = location.database(options);
    this.timeout = options.timeout();
  }

  static void requirePostgres(FenceLocation location) {
    if (!location.isPostgres()) {
      throw CommandFailedException.badInput(
          "only PostgreSQL can protect tables, and '%s' is not a jdbc:postgresql: URL. On other"
                  .formatted(location)
              + " databases, write through FencedDataSource");
    }
  }

  /** Checks all protected tables of the database. */
  public ProtectionReport inspect() throws Exception {
    List<ProtectedTable> tables = call("list protected tables", false, ProtectedTable::list);
    return new ProtectionReport(
        tables.stream().map(ProtectedTable::name).toList(),
        tables.stream().flatMap(it -> findProblem(it).stream()).toList(),
        tables.stream().anyMatch(it -> !it.disabled().isEmpty() || !it.reachesFence()));
  }

  List<ProtectedTable> of(String scope) throws Exception {
    Optional<String> schema = location.findOption(FenceSettings.SCHEMA);
    return call("list protected tables", false, it -> ProtectedTable.list(it, schema, scope));
  }

  /**
   * The table's writers queue behind a wait for its lock, so that wait ends before the timeout.
   *
   * @param ifNoFence the remedy if the SQL needs the fence's table and finds none
   */
  ProtectionChange change(String verb, String table, String sql, String ifNoFence)
      throws Exception {
    long lockMillis = Math.max(1, Math.min(timeout.toMillis() / 2, Integer.MAX_VALUE));
    return call(
        verb + " " + table,
        true,
        connection -> {
          var _ = SqlDialect.of(connection);
          connection.setAutoCommit(false);
          try (Statement statement = connection.createStatement()) {
            statement.execute("SET LOCAL lock_timeout = " + lockMillis);
            Optional<ProtectedTable> before = ProtectedTable.find(connection, table);
            statement.execute(sql);
            Optional<ProtectedTable> after = ProtectedTable.find(connection, table);
            // The driver's own commit is a named statement, which a pooler can mix up.
            statement.execute("COMMIT");
            return new ProtectionChange(before, after);
          } catch (SQLException e) {
            if (NO_FENCE_TABLE.equals(e.getSQLState())) {
              throw new SQLException("The table incumbent_fence does not exist. " + ifNoFence, e);
            }
            throw e;
          }
        });
  }

  private <T> T call(String action, boolean writes, SqlWork<T> work) throws Exception {
    FailureCode ifLost = writes ? FailureCode.OUTCOME_UNKNOWN : FailureCode.UNAVAILABLE;
    return location.callWithin(
        timeout,
        ifLost,
        () -> {
          boolean connected = false;
          try (Connection connection = database.getConnection()) {
            connected = true;
            return work.run(connection);
          } catch (SQLException e) {
            throw failure(action, e, connected ? ifLost : FailureCode.UNAVAILABLE).toException();
          }
        });
  }

  private Failure failure(String action, SQLException e, FailureCode ifLost) {
    String state = String.valueOf(e.getSQLState());
    String start = "cannot %s in %s: ".formatted(action, location);
    if (state.equals(LOCK_NOT_AVAILABLE)) {
      return Failure.of(
          FailureCode.UNAVAILABLE,
          start + "an open transaction uses the table. Try again, or raise --timeout");
    }
    String cause = String.valueOf(e.getMessage()).lines().findFirst().orElse("");
    FailureCode code =
        state.matches("08.*|57P.*")
            ? ifLost
            : state.matches("(40|53|57).*") ? FailureCode.UNAVAILABLE : FailureCode.REJECTED;
    return Failure.of(code, start + cause.replaceFirst("^ERROR: ", ""));
  }

  static String text(ProtectedTable table) {
    return "table %s is protected: %s".formatted(table.name(), rule(table));
  }

  static String rule(ProtectedTable table) {
    return "only the leader of %s can %s"
        .formatted(
            table.scopes().stream()
                .map(it -> "'" + it.replaceFirst("(/shard|/lock|queue/member)/\\z", "$0N") + "'")
                .collect(Collectors.joining(" or ")),
            String.join(", ", operations(table)));
  }

  private static List<String> operations(ProtectedTable table) {
    return table.operations().stream().map(Output::word).toList();
  }

  static Optional<String> findProblem(ProtectedTable table) {
    if (!table.reachesFence()) {
      return Optional.of(
          table.name()
              + " rejects even its leader: incumbent_fence was dropped or moved, or the owner of the"
              + " trigger's function needs SELECT and UPDATE on it");
    }
    List<String> causes = new ArrayList<>();
    if (!table.disabled().isEmpty()) {
      causes.add("the trigger is disabled on " + String.join(", ", table.disabled()));
    }
    if (!table.uncovered().isEmpty()) {
      causes.add("a trigger is missing on " + String.join(", ", table.uncovered()));
    }
    if (table.outdated()) {
      causes.add("its trigger function is outdated, so a busy former leader can block a claim");
    }
    return causes.isEmpty()
        ? Optional.empty()
        : Optional.of(table.name() + " is not fully protected: " + String.join(", and ", causes));
  }

  static JsonObject json(ProtectedTable table) {
    Gson gson = new Gson();
    JsonObject object = new JsonObject();
    object.addProperty("table", table.name());
    object.add("scopes", gson.toJsonTree(table.scopes()));
    object.add("operations", gson.toJsonTree(operations(table)));
    object.add("disabled", gson.toJsonTree(table.disabled()));
    object.add("uncovered", gson.toJsonTree(table.uncovered()));
    object.addProperty("reachesFence", table.reachesFence());
    object.addProperty("outdated", table.outdated());
    return object;
  }
}
