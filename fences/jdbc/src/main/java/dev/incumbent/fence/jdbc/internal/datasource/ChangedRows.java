package dev.incumbent.fence.jdbc.internal.datasource;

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
    boolean hasRows =
        switch (result) {
          case Number count -> count.longValue() > 0;
          case int[] counts ->
              Arrays.stream(counts).anyMatch(it -> it > 0 || (it < 0 && inserts(commands)));
          case long[] counts ->
              Arrays.stream(counts).anyMatch(it -> it > 0 || (it < 0 && inserts(commands)));
          case null, default ->
              Boolean.FALSE.equals(result) ? statement.getUpdateCount() > 0 : inserts(commands);
        };
    return hasRows && commands.stream().anyMatch(SqlCommands::isApplicationWrite);
  }

  private static boolean inserts(List<String> commands) {
    return commands.stream().anyMatch(it -> PLAIN_INSERT.matcher(it).lookingAt());
  }
}
