package dev.incumbent.fence.jdbc;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Recognizes, by its first words, SQL text that affects the transaction in which it runs. */
final class SqlCommands {
  /** Whitespace and comments. */
  private static final String BLANKS = "(?:\\s|(?:--|#|//)[^\\n]*+\\n|/\\*.*?\\*/)*+";

  /** Only what every database ignores: comments can be nested, and MySQL executes some. */
  private static final String SAFE_BLANKS =
      "(?:\\s|(?:--|#|//)[^\\r\\n]*+\\r?\\n|/\\*(?!M?!)(?:(?!/\\*|\\*/).)*+\\*/)*+";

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
      exemption(
          "SET\\s+(?:(?:GLOBAL|SESSION|LOCAL)\\s+)?(?:TRANSACTION|CHARACTERISTICS)\\b"
              + REST_OF_ONE_STATEMENT);

  /** Without the settings on which the check or the idle limit depends. */
  private static final Pattern BEFORE_CHECK =
      exemption(
          "(?:LOCK\\b|SET\\s++(?:(?:SESSION|LOCAL)\\s++)?+(?!(?:SCHEMA|search_path|ROLE|SESSION"
              + "|AUTHORIZATION|session_authorization|row_security|CONSTRAINTS|incumbent"
              + "|idle_in_transaction_session_timeout)\\b)[\\w.]++[\\s=])"
              + REST_OF_ONE_STATEMENT);

  private static final Pattern LOCK = command("LOCK\\b");

  private static final Pattern NO_SNAPSHOT =
      command("(?:SET|RESET|SHOW|LOCK|SAVEPOINT|RELEASE|ROLLBACK)\\b");

  /** A semicolon, or a literal, name or comment that can contain one. */
  private static final Pattern SEPARATOR =
      words(";|'[^']*+'|\"[^\"]*+\"|`[^`]*+`|--[^\\n]*+|/\\*.*?\\*/|(\\$\\w*+\\$).*?\\1");

  private static final List<String> PLAIN_WORDS = List.of("SELECT", "INSERT", "UPDATE", "DELETE");

  private static final String TEMPORARY =
      "\\s+(?:OR\\s+REPLACE\\s+)?(?:LOCAL\\s+|GLOBAL\\s+)?TEMPORARY";

  private static final Pattern DEFINITION =
      command(
          "(?:ALTER|TRUNCATE|RENAME|GRANT|REVOKE|LOCK|UNLOCK|ANALYZE|OPTIMIZE"
              + "|REPAIR|CHECK|FLUSH|COMMENT|RUNSCRIPT"
              + ("|(?:CREATE|DROP)(?!" + TEMPORARY + "))\\b"));

  private static final Pattern TEMPORARY_DEFINITION =
      command("CREATE" + TEMPORARY + "\\b(?!.*\\bTRANSACTIONAL\\b)");

  private static final String SET_AUTOCOMMIT =
      "SET\\s+(?:SESSION\\s+|LOCAL\\s+|@@(?:SESSION\\.|LOCAL\\.)?)?AUTOCOMMIT\\b[\\s:=']*+";

  private static final Pattern AUTOCOMMIT = command(SET_AUTOCOMMIT);

  private static final Pattern AUTOCOMMIT_ON = command(SET_AUTOCOMMIT + "(?!(?:0|OFF|FALSE)\\b)");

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

  /** A shortcut for the usual statements, whose first word rules out every other command here. */
  static boolean isPlain(String sql) {
    for (String word : PLAIN_WORDS) {
      if (sql.regionMatches(true, 0, word, 0, word.length())) {
        return true;
      }
    }
    return false;
  }

  /** The statements of a script, with their semicolons. Backslash escapes are not recognized. */
  static List<String> split(String script) {
    List<String> statements = new ArrayList<>();
    int start = 0;
    for (Matcher token = SEPARATOR.matcher(script); token.find(); ) {
      if (script.charAt(token.start()) == ';') {
        statements.add(script.substring(start, token.end()));
        start = token.end();
      }
    }
    statements.add(script.substring(start));
    statements.removeIf(String::isBlank);
    return statements;
  }

  static boolean mayBeScript(String sql) {
    return sql.contains(";") && (sql.contains("\\") || split(sql).size() > 1);
  }

  /** Whether it is a single {@code SET} or {@code LOCK} of PostgreSQL, which writes nothing. */
  static boolean mayPrecedeCheck(String sql) {
    return BEFORE_CHECK.matcher(sql).matches();
  }

  static boolean isLock(String sql) {
    return LOCK.matcher(sql).lookingAt();
  }

  /** Whether its first statement fixes the snapshot of a PostgreSQL transaction. */
  static boolean takesSnapshot(String sql) {
    return isPlain(sql) || !NO_SNAPSHOT.matcher(sql).lookingAt();
  }

  static boolean setsAutocommit(String sql) {
    return !isPlain(sql) && AUTOCOMMIT.matcher(sql).lookingAt();
  }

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
    return !isPlain(sql) && ONLY_BEGIN.matcher(sql).matches();
  }

  /** A rollback to a savepoint does not end the transaction. */
  static boolean endsTransaction(String sql) {
    return !isPlain(sql) && END.matcher(sql).lookingAt();
  }

  static boolean commits(String sql) {
    return endsTransaction(sql) && !ROLLBACK.matcher(sql).lookingAt();
  }

  /** Such a statement writes nothing and must precede every query of its transaction. */
  static boolean isTransactionSetting(String sql) {
    return !isPlain(sql) && TRANSACTION_SETTING.matcher(sql).matches();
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
    return words(BLANKS + words);
  }

  /** A command that runs without a check, so no write may be mistaken for it. */
  private static Pattern exemption(String words) {
    return words(SAFE_BLANKS + words);
  }

  private static Pattern words(String regex) {
    return Pattern.compile(regex, Pattern.CASE_INSENSITIVE | Pattern.DOTALL);
  }
}
