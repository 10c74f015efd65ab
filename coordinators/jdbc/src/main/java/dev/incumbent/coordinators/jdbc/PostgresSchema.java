package dev.incumbent.coordinators.jdbc;

import dev.incumbent.coordinators.jdbc.internal.OtherSchemas;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The PostgreSQL schema that holds the election tables. A named schema is written into every
 * statement, because a pooler or the application's pool may not keep a {@code search_path}.
 *
 * @param name empty if the connection's {@code search_path} decides
 * @param explicit whether the user chose it, by name or with the driver's {@code currentSchema}
 */
record PostgresSchema(Optional<String> name, boolean explicit) {
  static final String SETTING = "incumbentSchema";
  static final PostgresSchema SEARCH_PATH = new PostgresSchema(Optional.empty(), false);

  private static final Logger LOG = System.getLogger(PostgresSchema.class.getName());
  private static final Pattern NAME = Pattern.compile("[\\w$-]{1,63}");

  /** Skips quoted names, because the notification channel has the same name as a table. */
  private static final Pattern TABLE = Pattern.compile("(?<!')incumbent_(election|coordinator)\\b");

  private static final String WITH_TABLES =
      "SELECT nspname, c.oid = to_regclass('incumbent_election') FROM pg_catalog.pg_class c JOIN"
          + " pg_catalog.pg_namespace n ON n.oid = relnamespace WHERE relname ="
          + " 'incumbent_election' AND relkind = 'r' ORDER BY 2 DESC, 1 LIMIT 10";

  /**
   * The schema that a URL or the caller names.
   *
   * @throws IllegalArgumentException if a name is invalid, or two names differ
   */
  static PostgresSchema of(String url, Optional<String> given) {
    List<String> names = new ArrayList<>(values(url, SETTING));
    given.ifPresent(names::add);
    for (String name : names) {
      if (!NAME.matcher(name).matches()) {
        throw new IllegalArgumentException(
            "The schema name '"
                + name
                + "' is invalid. Use 1 to 63 letters, digits, '_', '-' or '$'.");
      }
      if (!name.equals(names.getFirst())) {
        throw new IllegalArgumentException(
            "Two schemas are named for the election tables, '%s' and '%s'. Remove one."
                .formatted(names.getFirst(), name));
      }
    }
    boolean explicit = !names.isEmpty() || !values(url, "currentSchema").isEmpty();
    return new PostgresSchema(names.stream().findFirst(), explicit);
  }

  /** Ignores case, so that a miscapitalized setting does not silently select other tables. */
  static List<String> values(String url, String setting) {
    String prefix = setting + "=";
    return Arrays.stream(url.split("[?&;]", -1))
        .filter(it -> it.regionMatches(true, 0, prefix, 0, prefix.length()))
        .map(it -> it.substring(prefix.length()))
        .toList();
  }

  /** The statement with its table names qualified. */
  String qualify(String sql) {
    return name.map(
            it -> TABLE.matcher(sql).replaceAll(Matcher.quoteReplacement(quoted(it)) + ".$0"))
        .orElse(sql);
  }

  Optional<String> create() {
    return name.map(it -> "CREATE SCHEMA IF NOT EXISTS " + quoted(it));
  }

  private static String quoted(String name) {
    return '"' + name + '"';
  }

  /** The driver's {@code currentSchema} is no choice of these tables: a rollout can change it. */
  void requireNoOtherTables(Connection connection) throws SQLException {
    if (name.isEmpty()) {
      OtherSchemas.requireNone(
          connection,
          "incumbent_election",
          "add incumbentSchema=NAME to the coordinator's URL. If the elections are in the"
              + " application's pool, set incumbent.schema or pass it to Incumbent.connect");
    }
  }

  /** Only warns, because tables that are in use can belong to separate applications. */
  void warnOfOtherTables(Connection connection, String label) throws SQLException {
    if (explicit) {
      return;
    }
    List<String> own = new ArrayList<>();
    List<String> others = new ArrayList<>();
    try (Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery(WITH_TABLES)) {
      while (rows.next()) {
        (rows.getBoolean(2) ? own : others).add(quoted(rows.getString(1)));
      }
    }
    if (!own.isEmpty() && !others.isEmpty()) {
      LOG.log(
          Level.WARNING,
          "{0}: this process uses the election tables in schema {1}, but they also exist in schema"
              + " {2}. Replicas that use different schemas each elect a leader. Name the schema on"
              + " every replica ({3}=NAME in the URL).",
          label,
          own.getFirst(),
          String.join(", ", others),
          SETTING);
    }
  }
}
