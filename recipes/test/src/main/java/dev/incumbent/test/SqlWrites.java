package dev.incumbent.test;

import java.util.Arrays;
import java.util.regex.Pattern;

/** Tells an application's writes from other SQL. What it does not recognize is a write. */
final class SqlWrites {
  /** String literals, quoted names and comments, except the comments that MySQL executes. */
  private static final Pattern QUOTED =
      Pattern.compile(
          "'[^']*+'|[\"`](incumbent_\\w++)[\"`]|\"[^\"]*+\"|`[^`]*+`|--[^\\n]*+|/\\*(?!M?!).*?\\*/",
          Pattern.DOTALL);

  private static final Pattern QUERY =
      words("[\\s(]*+(?:SELECT|WITH|VALUES|TABLE|SHOW|EXPLAIN|DESCRIBE)\\b");

  /** In a query, these change or lock rows. */
  private static final Pattern CHANGE =
      words("\\b(?:INSERT|UPDATE|DELETE|MERGE|INTO|(?:FOR|KEY|IN)\\s++SHARE)\\b");

  private static final Pattern TRANSACTION_CONTROL =
      words(
          "(?:BEGIN(?:\\s++(?:WORK|TRANSACTION|DEFERRED|IMMEDIATE|EXCLUSIVE|ISOLATION|READ)\\b|$)"
              + "|(?:START\\s++TRANSACTION|COMMIT|END|ABORT|ROLLBACK|SAVEPOINT|RELEASE"
              + "|SET\\s++(?:SESSION\\s++)?(?:TRANSACTION|CHARACTERISTICS))\\b)");

  /** The first table that a statement names, in any schema. */
  private static final Pattern ON_OWN_TABLE =
      words(
          "(?:(?:INSERT|MERGE|REPLACE)\\s++INTO|UPDATE|DELETE\\s++FROM"
              + "|SELECT\\b(?:(?!\\b(?:FROM|INTO)\\b).)*+FROM"
              + "|(?:CREATE|ALTER)\\s++TABLE(?:\\s++IF\\s++NOT\\s++EXISTS)?)"
              + "\\s++(?:\\w*+\\s*+\\.\\s*+)?incumbent_(?:fence|election|coordinator|job)\\b");

  private SqlWrites() {}

  static boolean isApplicationWrite(String sql) {
    return Arrays.stream(QUOTED.matcher(sql).replaceAll(" $1 ").split(";", -1))
        .map(String::strip)
        .anyMatch(SqlWrites::isWrite);
  }

  private static boolean isWrite(String statement) {
    boolean isPlainRead = QUERY.matcher(statement).lookingAt() && !CHANGE.matcher(statement).find();
    return !statement.isEmpty()
        && !isPlainRead
        && !TRANSACTION_CONTROL.matcher(statement).lookingAt()
        && !ON_OWN_TABLE.matcher(statement).lookingAt();
  }

  private static Pattern words(String regex) {
    return Pattern.compile(regex, Pattern.CASE_INSENSITIVE | Pattern.DOTALL);
  }
}
