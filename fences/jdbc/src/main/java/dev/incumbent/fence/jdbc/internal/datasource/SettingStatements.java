package dev.incumbent.fence.jdbc.internal.datasource;

import dev.incumbent.fence.jdbc.internal.dialects.SqlCommands;
import dev.incumbent.fencing.internal.LocalSettings;
import java.lang.reflect.InvocationHandler;
import java.sql.Connection;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Finds the {@link LocalSettings} of a connection's transaction in its statements. Asking the
 * server would cost every transaction a round trip, and PostgreSQL does not list custom settings. A
 * value is its SQL text, with the parameters filled in.
 *
 * <p>Threads: not thread-safe.
 */
final class SettingStatements {
  /** A comment, a literal, a word, or any other character. */
  private static final Pattern TOKEN =
      Pattern.compile("(?s)(--[^\\n]*+|/\\*.*?\\*/)|(?:'[^']*+')++|\"[^\"]*+\"|[\\w.$]++|\\S");

  /** Any call but for a switch of the planner, as around each completion of a queued job. */
  private static final Pattern MAY_CHOOSE_ROWS =
      Pattern.compile("(?i)set(?:_config(?!\\('enable_\\w+')|\\b)");

  private static final Set<String> BUILT_IN =
      Set.of("search_path", "role", "session_authorization");
  private static final Set<String> TRUE = Set.of("true", "t", "on");

  private final Connection target;
  private LocalSettings current = LocalSettings.NONE;

  SettingStatements(Connection target) {
    this.target = target;
  }

  LocalSettings current() {
    return current;
  }

  void noteConnectionCall(String method, @Nullable Object argument) {
    if (method.equals("commit")
        || (method.equals("rollback") && argument == null)
        || (method.equals("setAutoCommit") && Boolean.TRUE.equals(argument))) {
      current = LocalSettings.NONE;
    }
  }

  /** Adds nothing to the calls of an ordinary prepared statement. */
  InvocationHandler observing(String prepared, InvocationHandler calls) {
    if (!prepared.isEmpty() && !maySet(prepared)) {
      return calls;
    }
    Map<Integer, @Nullable Object> parameters = new HashMap<>();
    return (proxy, method, args) -> {
      Object result = calls.invoke(proxy, method, args);
      String name = method.getName();
      if (name.startsWith("set") && args != null && args.length > 1) {
        if (args[0] instanceof Integer index) {
          parameters.put(index, name.equals("setNull") ? null : args[1]);
        }
      } else if (name.startsWith("execute") || name.equals("addBatch")) {
        String sql = args != null && args[0] instanceof String text ? text : prepared;
        if (maySet(sql) && !target.getAutoCommit()) {
          note(tokens(sql, parameters));
        }
      }
      return result;
    };
  }

  private static boolean maySet(String sql) {
    if (sql.contains("set_config") || sql.contains("SET_CONFIG")) {
      return MAY_CHOOSE_ROWS.matcher(sql).find();
    }
    // Splitting is slow, and a final semicolon is common.
    int end = sql.indexOf(';');
    boolean isSingle = end < 0 || sql.substring(end + 1).isBlank();
    for (String it : isSingle ? List.of(sql) : SqlCommands.split(sql)) {
      if (SqlCommands.isSetOrReset(it)) {
        return true;
      }
    }
    return false;
  }

  private static List<String> tokens(String sql, Map<Integer, @Nullable Object> parameters) {
    List<String> tokens = new ArrayList<>();
    int index = 0;
    for (Matcher match = TOKEN.matcher(sql); match.find(); ) {
      String token = match.group();
      if (token.equals("?")) {
        tokens.add("'" + parameters.get(++index) + "'");
      } else if (match.group(1) == null) {
        tokens.add(isQuoted(token) ? token : token.toLowerCase(Locale.ROOT));
      }
    }
    return tokens;
  }

  private void note(List<String> tokens) {
    for (int i = 0; i + 1 < tokens.size(); i++) {
      String token = tokens.get(i);
      List<String> rest = tokens.subList(i + 1, tokens.size());
      if (token.equals("set_config") || token.equals("pg_catalog.set_config")) {
        noteCall(rest);
      } else if (i == 0 || tokens.get(i - 1).equals(";")) {
        noteCommand(token, rest.contains(";") ? rest.subList(0, rest.indexOf(";")) : rest);
      }
    }
  }

  private void noteCall(List<String> rest) {
    List<List<String>> arguments = new ArrayList<>();
    int depth = 0;
    for (String token : rest) {
      depth += token.equals("(") ? 1 : token.equals(")") ? -1 : 0;
      if (depth == 0) {
        break;
      } else if (arguments.isEmpty() || (depth == 1 && token.equals(","))) {
        arguments.add(new ArrayList<>());
      } else {
        arguments.getLast().add(token);
      }
    }
    if (arguments.size() == 3 && !arguments.contains(List.of())) {
      boolean isLocal = TRUE.contains(unquote(arguments.getLast().getFirst()));
      set(arguments.getFirst().getFirst(), arguments.get(1), isLocal);
    }
  }

  private void noteCommand(String command, List<String> rest) {
    if (command.equals("reset") && rest.size() == 1) {
      set(rest.getFirst(), List.of("default"), false);
    } else if (command.equals("set") && rest.size() > 1) {
      List<String> words = new ArrayList<>(rest);
      boolean isLocal = words.getFirst().equals("local");
      words.removeAll(List.of("local", "session", "to", "="));
      if (!words.isEmpty()) {
        set(words.removeFirst(), words, isLocal);
      }
    }
  }

  private void set(String setting, List<String> value, boolean isLocal) {
    String name =
        switch (setting) {
          case "schema" -> "search_path";
          case "authorization" -> "session_authorization";
          default -> unquote(setting).toLowerCase(Locale.ROOT);
        };
    if (LocalSettings.isCustom(name) ? name.startsWith("incumbent.") : !BUILT_IN.contains(name)) {
      return;
    }
    Map<String, String> values = new HashMap<>(current.values());
    if (!isLocal || value.equals(List.of("default")) || value.equals(List.of("none"))) {
      values.remove(name);
    } else {
      String text = String.join("", value.stream().map(SettingStatements::unquote).toList());
      values.put(name, name.equals("search_path") ? text.replace(", ", ",") : text);
    }
    current = LocalSettings.of(values);
  }

  private static boolean isQuoted(String token) {
    return token.length() > 1 && (token.startsWith("'") || token.startsWith("\""));
  }

  private static String unquote(String token) {
    return isQuoted(token) ? token.substring(1, token.length() - 1) : token;
  }
}
