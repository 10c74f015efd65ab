package dev.incumbent.fence.jdbc.internal.dialects;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Classifies SQL text by its keywords: whether it writes, and how it affects its transaction. */
public final class SqlCommands {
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

  private static final Pattern PRAGMA = exemption("PRAGMA\\b");

  private static final Pattern CALL = command("(?:\\{\\s*+)?(?:CALL|DO)\\b");

  private static final Pattern LOCK = command("LOCK\\b");

  private static final Pattern SET_OR_RESET = command("(?:RE)?SET\\b");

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

  /** After such a word, {@code END} closes a block and not the transaction. */
  private static final Pattern BLOCK =
      Pattern.compile("(?is)\\bBEGIN\\s++\\w.*;\\s*+END\\b[^;]*+;?\\z");

  /** String literals, quoted names and comments, except the comments that MySQL executes. */
  private static final Pattern QUOTED =
      Pattern.compile(
          "'[^']*+'|[\"`](incumbent_\\w++)[\"`]|\"[^\"]*+\"|`[^`]*+`|--[^\\n]*+|/\\*(?!M?!).*?\\*/",
          Pattern.DOTALL);

  private static final Pattern QUERY =
      words("[\\s(]*+(?:SELECT|WITH|VALUES|TABLE|SHOW|EXPLAIN|DESCRIBE)\\b");

  private static final Pattern ROW_LOCK =
      words("\\b(?:FOR|KEY)\\s++UPDATE\\b|\\b(?:FOR|KEY|IN)\\s++SHARE\\b");

  private static final Pattern ROW_CHANGE = words("\\b(?:INSERT|UPDATE|DELETE|MERGE|INTO)\\b");

  private static final Pattern SELECT = words("\\s*+SELECT\\b");

  private static final Pattern WRITE_OR_WITH =
      command("(?:INSERT|UPDATE|DELETE|MERGE|REPLACE|WITH)\\b");

  /** H2's form of {@code RETURNING}. */
  private static final Pattern DELTA_TABLE = words("\\b(?:FINAL|NEW|OLD)\\s++TABLE\\s*+\\(");

  private static final Pattern SELECT_OR_WITH = exemption("[\\s(]*+(?:SELECT|WITH)\\b");

  /** Escapes and comments that a database reads differently from {@link #split}. */
  private static final Pattern AMBIGUOUS = Pattern.compile("(?s)[\\\\#$]|--|/\\*(?:M?!|.*/\\*)");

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

  private SqlCommands() {}

  /**
   * Whether it is a query that changes no rows, although it may lock some. Text that begins with
   * {@code SELECT} is not examined further.
   */
  public static boolean isQuery(String sql) {
    if (SELECT.matcher(sql).lookingAt()) {
      return true;
    }
    // These forms of quoting could hide a keyword from unquoted().
    if ((sql.contains("\\'") || sql.contains("$$")) && changesRows(sql)) {
      return false;
    }
    return !sql.isBlank() && unquoted(sql).allMatch(SqlCommands::onlyReads);
  }

  /**
   * Whether MySQL reads it as exactly one query, without a locking clause. It can call functions.
   */
  public static boolean isSingleSelect(String sql) {
    String text = sql.replaceFirst(";\\s*+\\z", "");
    return SELECT_OR_WITH.matcher(text).lookingAt()
        && (!text.contains(";") || (!AMBIGUOUS.matcher(text).find() && split(text).size() == 1))
        && unquoted(text).noneMatch(ROW_LOCK.asPredicate());
  }

  /** Whether it is exactly one query, which shows no sign of a write or a lock. */
  public static boolean isPureQuery(String sql) {
    return isSingleSelect(sql) && unquoted(sql).noneMatch(SqlCommands::changesRows);
  }

  /** Whether a statement that has returned a result set is a write, as with {@code RETURNING}. */
  public static boolean isReturningWrite(String sql) {
    return WRITE_OR_WITH.matcher(sql).lookingAt()
        ? !isQuery(sql)
        : (sql.contains("TABLE") || sql.contains("table")) && DELTA_TABLE.matcher(sql).find();
  }

  /** Whether it may change or lock the application's rows. What is not recognized is a write. */
  public static boolean isApplicationWrite(String sql) {
    if (isPlain(sql)
        && !SELECT.matcher(sql).lookingAt()
        && !sql.toLowerCase(Locale.ROOT).contains("incumbent_")) {
      return true;
    }
    return unquoted(sql)
        .filter(it -> !onlyReads(it) || ROW_LOCK.matcher(it).find())
        .filter(it -> !TRANSACTION_CONTROL.matcher(it).lookingAt())
        .anyMatch(it -> !ON_OWN_TABLE.matcher(it).lookingAt());
  }

  /** The statements of a script, without their literals, quoted names and comments. */
  private static Stream<String> unquoted(String script) {
    return Stream.of(QUOTED.matcher(script).replaceAll(" $1 ").split(";", -1))
        .map(String::strip)
        .filter(it -> !it.isEmpty());
  }

  private static boolean onlyReads(String statement) {
    return QUERY.matcher(statement).lookingAt() && !changesRows(statement);
  }

  private static boolean changesRows(String query) {
    return ROW_CHANGE.matcher(ROW_LOCK.matcher(query).replaceAll(" ")).find();
  }

  public static boolean endsBlock(CharSequence script) {
    return BLOCK.matcher(script).find();
  }

  /** A shortcut for the usual statements, whose first word rules out every other command here. */
  public static boolean isPlain(String sql) {
    for (String word : PLAIN_WORDS) {
      if (sql.regionMatches(true, 0, word, 0, word.length())) {
        return true;
      }
    }
    return false;
  }

  public static boolean isSetOrReset(String sql) {
    return !isPlain(sql) && SET_OR_RESET.matcher(sql).lookingAt();
  }

  /** The statements of a script, with their semicolons. Backslash escapes are not recognized. */
  public static List<String> split(String script) {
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

  public static boolean mayBeScript(String sql) {
    return sql.contains(";") && (sql.contains("\\") || split(sql).size() > 1);
  }

  /** Whether it is a single {@code SET} or {@code LOCK} of PostgreSQL, which writes nothing. */
  public static boolean mayPrecedeCheck(String sql) {
    return BEFORE_CHECK.matcher(sql).matches();
  }

  public static boolean isLock(String sql) {
    return LOCK.matcher(sql).lookingAt();
  }

  /** Whether its first statement fixes the snapshot of a PostgreSQL transaction. */
  public static boolean takesSnapshot(String sql) {
    return isPlain(sql) || !NO_SNAPSHOT.matcher(sql).lookingAt();
  }

  public static boolean setsAutocommit(String sql) {
    return !isPlain(sql) && AUTOCOMMIT.matcher(sql).lookingAt();
  }

  /**
   * Whether it is a single statement that ends its transaction only by failing. Triggers and
   * functions can neither commit nor handle an error that has rolled the transaction back.
   */
  public static boolean isDataStatement(String sql) {
    return DATA_STATEMENT.matcher(sql).matches();
  }

  /** Whether an earlier query in the same transaction leaves the statement's effect unchanged. */
  public static boolean mayFollowQuery(String sql) {
    return !BEFORE_QUERIES.matcher(sql).lookingAt();
  }

  public static boolean beginsTransaction(String sql) {
    return BEGIN.matcher(sql).lookingAt();
  }

  /** Whether it begins a transaction and is not a script, which could also end it. */
  public static boolean onlyBeginsTransaction(String sql) {
    return !isPlain(sql) && ONLY_BEGIN.matcher(sql).matches();
  }

  /** A rollback to a savepoint does not end the transaction. */
  public static boolean endsTransaction(String sql) {
    return !isPlain(sql) && END.matcher(sql).lookingAt();
  }

  /** Whether a statement or script begins or ends a transaction, or sets the autocommit mode. */
  public static boolean controlsTransaction(String script) {
    return (!isPlain(script) || script.contains(";"))
        && split(script).stream()
            .anyMatch(it -> beginsTransaction(it) || endsTransaction(it) || setsAutocommit(it));
  }

  /** Whether a statement or script begins a transaction, and does not end it. */
  public static boolean leavesTransactionOpen(String script) {
    boolean isOpen = false;
    for (String sql : split(script)) {
      isOpen = beginsTransaction(sql) || (isOpen && !endsTransaction(sql));
    }
    return isOpen;
  }

  /** Whether it is SQLite's {@code PRAGMA}, some of which silently do nothing in a transaction. */
  public static boolean isPragma(String sql) {
    return PRAGMA.matcher(sql).lookingAt();
  }

  /** Whether it runs a procedure or a block, either of which can commit. */
  public static boolean isCall(String sql) {
    return !isPlain(sql) && CALL.matcher(sql).lookingAt();
  }

  /** Whether it only rolls back, the transaction or to a savepoint. */
  public static boolean onlyRollsBack(String sql) {
    return !isPlain(sql) && ROLLBACK.matcher(sql).lookingAt() && !mayBeScript(sql);
  }

  public static boolean commits(String sql) {
    return endsTransaction(sql) && !ROLLBACK.matcher(sql).lookingAt();
  }

  /** Such a statement writes nothing and must precede every query of its transaction. */
  public static boolean isTransactionSetting(String sql) {
    return !isPlain(sql) && TRANSACTION_SETTING.matcher(sql).matches();
  }

  /** DDL and similar statements, which commit implicitly on some databases. */
  public static boolean isDefinition(String sql) {
    return DEFINITION.matcher(sql).lookingAt();
  }

  /** Whether it creates a temporary table without H2's keyword {@code TRANSACTIONAL}. */
  public static boolean isTemporaryDefinition(String sql) {
    return TEMPORARY_DEFINITION.matcher(sql).lookingAt();
  }

  /** Such a statement commits, and so does every later one. */
  public static boolean enablesAutocommit(String sql) {
    return AUTOCOMMIT_ON.matcher(sql).lookingAt();
  }

  public static Optional<String> findSavepointSet(String sql) {
    return findName(SAVEPOINT, sql);
  }

  public static Optional<String> findSavepointReleased(String sql) {
    return findName(RELEASE, sql);
  }

  public static Optional<String> findSavepointRolledBackTo(String sql) {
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
