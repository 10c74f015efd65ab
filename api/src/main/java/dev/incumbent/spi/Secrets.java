package dev.incumbent.spi;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Reads passwords from the environment or from files, and masks them in messages. For the secrets
 * of a known URI, use {@link CoordinatorUri#redact}.
 */
public final class Secrets {
  /** The text printed in place of a secret. */
  public static final String MASK = "***";

  private static final int MAX_FILE_BYTES = 4_096;

  private static final String PASSWORD = "password\\d?|passwd|\\bpwd";
  private static final String KEY = "secret|(?:secret|api|access|private)[_-]?key";

  /** The end of a name. A bare {@code token} with an unquoted value is a fencing token. */
  private static final String NAME =
      "(?:" + PASSWORD + "|" + KEY + "|(?:access|refresh|auth|api)[_-]?token)";

  /** A quote, which is escaped if the JSON is itself in a string. */
  private static final String QUOTE = "\\\\?[\"']";

  /**
   * Applied in this order. Each replaces its group {@code secret}, if that took part in the match.
   * To stay linear in any text, no pattern fails after it has scanned a value.
   */
  private static final List<Pattern> SECRETS =
      Stream.of(
              // "password": "…" or password='…', up to the closing quote or the end of the text
              ("(?:" + NAME + "|token)(?:" + QUOTE + "\\s*+:\\s*+| ?= ?)")
                  + "(?<escape>\\\\?)(?<quote>[\"'])"
                  + "(?<secret>(?:\\k<escape>\\\\\\k<escape>?.|(?!\\k<escape>\\k<quote>).)++)",
              NAME + QUOTE + "\\s*+:\\s*+(?<secret>\\d++)",
              NAME + " ?= ?(?!…|" + QUOTE + ")(?<secret>[^;&\\s\"']++)",
              "authorization[\\s\\\\\"':=,\\[]{1,12}+(?:bearer|basic) ++(?<secret>[^\\s\\\\\"',\\]}]++)",
              // Without the header's name, only what is too long for a word
              "\\bbearer ++(?<secret>[\\w.~+/=-]{20,}+)",
              // A stored error may hold a URL that was truncated before its @.
              "://[\\w.%~-]*+:(?:(?<secret>[^\\s'\"/@…]++)…)?",
              "://(?:(?<secret>[\\w.%~-]*+:[^\\s'\"]*)@|[\\w.%~-]*+:[^\\s'\"]*+)")
          .map(it -> Pattern.compile(it, Pattern.CASE_INSENSITIVE | Pattern.DOTALL))
          .toList();

  private Secrets() {}

  /**
   * Returns the contents of the file named by {@code variable + "_FILE"}, without the final line
   * break, or otherwise the value of {@code variable}. An empty variable counts as unset.
   *
   * @throws IllegalArgumentException if the file is unreadable, empty or not one line of UTF-8, or
   *     if the JVM could not decode the variable. The message names the variable, never its value
   */
  public static Optional<String> fromEnvironment(String variable, Map<String, String> environment) {
    String file = environment.getOrDefault(variable + "_FILE", "");
    if (!file.isEmpty()) {
      return Optional.of(read(variable + "_FILE", file));
    }
    String value = environment.getOrDefault(variable, "");
    if (isUndecoded(value)) {
      throw new IllegalArgumentException(
          ("$%1$s contains characters that this locale cannot decode. Set"
                  + " LC_ALL=C.UTF-8, or use $%1$s_FILE")
              .formatted(variable));
    }
    return Optional.of(value).filter(it -> !it.isEmpty());
  }

  /**
   * Like {@link #fromEnvironment}, but the result follows a file that is rotated. Call it for each
   * login. While the file is missing or empty, the last value stays in use.
   */
  public static Supplier<Optional<String>> reloading(
      String variable, Map<String, String> environment) {
    return new Reloading<>(
        List.of(environment.getOrDefault(variable + "_FILE", "")),
        () -> fromEnvironment(variable, environment));
  }

  private static String read(String variable, String file) {
    byte[] bytes;
    try (InputStream in = Files.newInputStream(Path.of(file))) {
      bytes = in.readNBytes(MAX_FILE_BYTES + 1);
    } catch (NoSuchFileException _) {
      throw unusable(variable, "does not exist");
    } catch (AccessDeniedException _) {
      throw unusable(variable, "is not readable by this user");
    } catch (IOException | InvalidPathException _) {
      // Without the cause: the variable may hold the password itself instead of a path.
      throw unusable(variable, "cannot be read");
    }
    String secret =
        new String(bytes, StandardCharsets.UTF_8).replaceAll("\\A\ufeff|[\\r\\n]+\\z", "");
    if (secret.isEmpty()) {
      throw unusable(variable, "is empty");
    }
    if (bytes.length > MAX_FILE_BYTES || secret.lines().count() > 1 || isUndecoded(secret)) {
      throw unusable(variable, "is not one line of UTF-8 of at most " + MAX_FILE_BYTES + " bytes");
    }
    return secret;
  }

  private static boolean isUndecoded(String text) {
    return text.codePoints()
        .anyMatch(c -> c == '\ufffd' || Character.getType(c) == Character.SURROGATE);
  }

  private static IllegalArgumentException unusable(String variable, String problem) {
    return new IllegalArgumentException(
        ("the file named by $%s %s. Specify a readable file that contains only the" + " password")
            .formatted(variable, problem));
  }

  /**
   * Masks what looks like a secret in any text: a password, secret, token or API key in a setting
   * or a JSON field, a Bearer or Basic authorization, and {@code //user:…@}.
   */
  public static String mask(String text) {
    String masked = text;
    for (Pattern pattern : SECRETS) {
      masked = mask(masked, pattern);
    }
    return masked;
  }

  private static String mask(String text, Pattern pattern) {
    StringBuilder masked = new StringBuilder();
    int copied = 0;
    for (Matcher match = pattern.matcher(text); match.find(); ) {
      if (match.start("secret") >= 0) {
        masked.append(text, copied, match.start("secret")).append(MASK);
        copied = match.end("secret");
      }
    }
    return masked.append(text, copied, text.length()).toString();
  }
}
