package dev.incumbent.fence.jdbc.internal.datasource;

import dev.incumbent.fence.jdbc.internal.dialects.SqlCommands;
import java.sql.BatchUpdateException;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Tells from a statement's result whether it has changed the application's rows. It sends nothing
 * to the server, and consumes no result.
 *
 * <p>A write that returns rows counts if it has returned one. For a writing {@code WITH}, those are
 * the rows of its main query, because no driver reports more. A procedure's call always counts,
 * because no driver reports what it has changed. What a function or the driver's own API changes is
 * not seen.
 */
final class ChangedRows {
  /** It writes a row or fails, so it needs no count, which a rewritten batch lacks. */
  private static final Pattern PLAIN_INSERT =
      Pattern.compile("(?is)\\s*INSERT\\s+INTO\\b(?!.*\\b(SELECT|NOTHING|WHERE|DUPLICATE)\\b)");

  private ChangedRows() {}

  /**
   * @param result null for the change of an updatable result set
   */
  static boolean areShownBy(List<String> commands, Statement statement, @Nullable Object result) {
    try {
      return (commands.stream().anyMatch(SqlCommands::isCall)
              || hasRows(commands, statement, result))
          && commands.stream().anyMatch(SqlCommands::isApplicationWrite);
    } catch (SQLException _) {
      // The statement has succeeded, and must not fail for a question that the user did not ask.
      return false;
    }
  }

  /** The result of what has preceded an error. No driver reports that for a script. */
  static Object before(SQLException error, List<String> commands) {
    if (error instanceof BatchUpdateException batch && batch.getUpdateCounts() != null) {
      return Arrays.stream(batch.getUpdateCounts())
          .filter(it -> it != Statement.EXECUTE_FAILED)
          .toArray();
    }
    return commands.stream().filter(SqlCommands::mayBeScript).count();
  }

  private static boolean hasRows(
      List<String> commands, Statement statement, @Nullable Object result) throws SQLException {
    return switch (result) {
      case null -> true;
      case Number count -> count.longValue() > 0;
      case int[] counts ->
          Arrays.stream(counts).anyMatch(it -> it > 0 || (it < 0 && inserts(commands)));
      case long[] counts ->
          Arrays.stream(counts).anyMatch(it -> it > 0 || (it < 0 && inserts(commands)));
      case Boolean hasResult when !hasResult -> statement.getUpdateCount() > 0;
      default -> SqlCommands.isReturningWrite(commands.getFirst()) && hasRow(statement, result);
    };
  }

  private static boolean hasRow(Statement statement, Object result) throws SQLException {
    if (result instanceof ResultSet rows) {
      return rows.isBeforeFirst();
    }
    // SQLite's driver hands a result out only once, so there it is assumed to have a row.
    if (statement.getConnection().getMetaData().getDatabaseProductName().equals("SQLite")) {
      return true;
    }
    ResultSet rows = statement.getResultSet();
    return rows != null && rows.isBeforeFirst();
  }

  private static boolean inserts(List<String> commands) {
    return commands.stream().anyMatch(it -> PLAIN_INSERT.matcher(it).lookingAt());
  }
}
