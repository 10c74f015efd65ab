package dev.incumbent.fence.jdbc;

import dev.incumbent.fencing.internal.SqlCommands;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Tells from a statement's result whether it has certainly changed the application's rows. */
final class ChangedRows {
  /** It adds a row or fails, so it needs no count, which a rewritten batch or RETURNING lacks. */
  private static final Pattern PLAIN_INSERT =
      Pattern.compile("(?is)\\s*INSERT\\s+INTO\\b(?!.*\\b(SELECT|CONFLICT|DUPLICATE)\\b)");

  private ChangedRows() {}

  static boolean areCertain(List<String> commands, Statement statement, @Nullable Object result)
      throws SQLException {
    boolean hasRows;
    if (result instanceof Number count) {
      hasRows = count.longValue() > 0;
    } else if (result instanceof int[] counts) {
      hasRows = Arrays.stream(counts).anyMatch(it -> it > 0 || (it < 0 && inserts(commands)));
    } else if (result instanceof long[] counts) {
      hasRows = Arrays.stream(counts).anyMatch(it -> it > 0 || (it < 0 && inserts(commands)));
    } else {
      hasRows = Boolean.FALSE.equals(result) ? statement.getUpdateCount() > 0 : inserts(commands);
    }
    return hasRows && commands.stream().anyMatch(SqlCommands::isApplicationWrite);
  }

  private static boolean inserts(List<String> commands) {
    return commands.stream().anyMatch(it -> PLAIN_INSERT.matcher(it).lookingAt());
  }
}
