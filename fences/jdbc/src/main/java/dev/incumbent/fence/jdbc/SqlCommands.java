package dev.incumbent.fence.jdbc;

import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Recognizes, by its first words, SQL text that affects the transaction in which it runs. */
final class SqlCommands {
  /** Whitespace and comments. */
  private static final String BLANKS = "(?:\\s|(?:--|#|//)[^\\n]*+\\n|/\\*.*?\\*/)*+";

  private static final String REST_OF_ONE_STATEMENT = "[^;]*+;?\\s*+";

  private static final String BEGIN_WORDS = "(?:BEGIN(?!\\s+NOT\\b)|START\\s+TRANSACTION)\\b";

  private static final Pattern BEGIN = command(BEGIN_WORDS);

  private static final Pattern ONLY_BEGIN = command(BEGIN_WORDS + REST_OF_ONE_STATEMENT);

  private static final Pattern END =
      command(
          "(?:COMMIT|END|ABORT|PREPARE\\s+TRANSACTION"
              + "|ROLLBACK(?!(?:\\s+(?:WORK|TRANSACTION))?\\s+TO\\b))\\b");

  private static final Pattern ROLLBACK = command("(?:ROLLBACK|ABORT)\\b");

  private static final Pattern TRANSACTION_SETTING =
      command(
          "SET\\s+(?:(?:GLOBAL|SESSION|LOCAL)\\s+)?(?:TRANSACTION|CHARACTERISTICS)\\b"
              + REST_OF_ONE_STATEMENT);

  private static final Pattern DEFINITION =
      command(
          "(?:ALTER|TRUNCATE|RENAME|GRANT|REVOKE|LOCK|UNLOCK|ANALYZE|OPTIMIZE"
              + "|REPAIR|CHECK|FLUSH|COMMENT|RUNSCRIPT"
              + "|(?:CREATE|DROP)(?!\\s+(?:LOCAL\\s+|GLOBAL\\s+)?TEMPORARY))\\b");

  private static final Pattern TEMPORARY_DEFINITION =
      command("CREATE\\s+(?:LOCAL\\s+|GLOBAL\\s+)?TEMPORARY\\b(?!.*\\bTRANSACTIONAL\\b)");

  private static final Pattern AUTOCOMMIT_ON =
      command(
          "SET\\s+(?:SESSION\\s+|LOCAL\\s+|@@(?:SESSION\\.|LOCAL\\.)?)?AUTOCOMMIT\\b"
              + "[\\s:=']*+(?!(?:0|OFF|FALSE)\\b)");

  private static final String SAVEPOINT_NAME = "\\s++([^\\s;]++)";

  private static final Pattern SAVEPOINT = command("SAVEPOINT" + SAVEPOINT_NAME);

  private static final Pattern RELEASE = command("RELEASE(?:\\s+SAVEPOINT)?" + SAVEPOINT_NAME);

  private static final Pattern ROLLBACK_TO =
      command("ROLLBACK(?:\\s+(?:WORK|TRANSACTION))?\\s+TO(?:\\s+SAVEPOINT)?" + SAVEPOINT_NAME);

  private static final Pattern BEFORE_QUERIES =
      command("(?:SET|LOCK|BEGIN|START|XA|COMMIT|END|ABORT|ROLLBACK)\\b");

  /** Without leading comments, because MySQL executes some of them. */
  private static final Pattern DATA_STATEMENT =
      Pattern.compile(
          "\\s*+(?:SELECT|INSERT|UPDATE|DELETE|REPLACE)\\s[^;]*+", Pattern.CASE_INSENSITIVE);

  private SqlCommands() {}

  /**
   * Whether it is a single statement that ends its transaction only by failing. Triggers and
   * functions can neither commit nor handle an error that has rolled the transaction back.
   */
  static boolean isDataStatement(String sql) {
    return DATA_STATEMENT.matcher(sql).matches();
  }

  /** Whether an earlier query in the same transaction leaves the statement's effect unchanged. */
  static boolean mayFollowQuery(String sql) {
    return !BEFORE_QUERIES.matcher(sql).lookingAt();
  }

  static boolean beginsTransaction(String sql) {
    return BEGIN.matcher(sql).lookingAt();
  }

  /** Whether it begins a transaction and is not a script, which could also end it. */
  static boolean onlyBeginsTransaction(String sql) {
    return ONLY_BEGIN.matcher(sql).matches();
  }

  /** A rollback to a savepoint does not end the transaction. */
  static boolean endsTransaction(String sql) {
    return END.matcher(sql).lookingAt();
  }

  static boolean commits(String sql) {
    return endsTransaction(sql) && !ROLLBACK.matcher(sql).lookingAt();
  }

  /** Such a statement writes nothing and must precede every query of its transaction. */
  static boolean isTransactionSetting(String sql) {
    return TRANSACTION_SETTING.matcher(sql).matches();
  }

  /** DDL and similar statements, which commit implicitly on some databases. */
  static boolean isDefinition(String sql) {
    return DEFINITION.matcher(sql).lookingAt();
  }

  /** Whether it creates a temporary table without H2's keyword {@code TRANSACTIONAL}. */
  static boolean isTemporaryDefinition(String sql) {
    return TEMPORARY_DEFINITION.matcher(sql).lookingAt();
  }

  /** Such a statement commits, and so does every later one. */
  static boolean enablesAutocommit(String sql) {
    return AUTOCOMMIT_ON.matcher(sql).lookingAt();
  }

  static Optional<String> findSavepointSet(String sql) {
    return findName(SAVEPOINT, sql);
  }

  static Optional<String> findSavepointReleased(String sql) {
    return findName(RELEASE, sql);
  }

  static Optional<String> findSavepointRolledBackTo(String sql) {
    return findName(ROLLBACK_TO, sql);
  }

  private static Optional<String> findName(Pattern command, String sql) {
    Matcher matcher = command.matcher(sql);
    return matcher.lookingAt()
        ? Optional.of(matcher.group(1).toLowerCase(Locale.ROOT))
        : Optional.empty();
  }

  private static Pattern command(String words) {
    return Pattern.compile(BLANKS + words, Pattern.CASE_INSENSITIVE | Pattern.DOTALL);
  }
}
