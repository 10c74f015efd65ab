package dev.incumbent.spi.internal;

import dev.incumbent.spi.Secrets;
import java.util.regex.Pattern;

/**
 * Removes secrets from an error that is about to be stored, because every reader of the store and
 * the dashboard sees it. A log keeps more, and uses only {@link Secrets#mask}.
 *
 * <p>The agent's clients shorten an error in its middle, so they apply the same patterns first.
 * {@code languages/stored-errors.txt} has the examples for all of them.
 */
public final class StoredErrors {
  /** The rest of a word, without the punctuation that follows it. */
  private static final String REST = "(?:[^\\s\"]*[^\\s\".,:;)\\]}'>`])?";

  /** A password can contain a slash, and a truncated URL may have lost its {@code @}. */
  private static final String USER = "(?:[\\w.%~-]*:[^\\s\"\\d/][^\\s\"]*@|[^\\s\"/?#]*[@…])?";

  private static final String HOST = "(?:[\\w.,-]|\\[[\\da-fA-F:]+\\]|:\\d+\\b){0,255}";

  /** Its groups are kept. A URL without a host is a local path; urllib3 omits the host. */
  private static final Pattern URL =
      Pattern.compile(
          "(:///)|(://)" + USER + "(" + HOST + ")" + REST + "|(?:(url: /)|\\?[\\w.%-]+=)" + REST);

  private static final Pattern FLAG =
      Pattern.compile(
          "(?i)((?:^|[\\s'\"\\[(,])-[\\w.-]{0,40}"
              + "(?:pass(?:word|wd|phrase)?|pwd|secret|token|key|auth|credentials?)['\"]?[=, ]+)"
              + "(?:'[^']*'?|\"[^\"]*\"?|\\S)"
              + REST);

  /** MySQL's {@code -pSECRET} and curl's {@code -u USER:SECRET}. */
  private static final Pattern SHORT_FLAG =
      Pattern.compile(
          "(\\b(?:mysql|mariadb).{0,200}?[\\s'\"]-p|[\\s'\"](?:-u|--user)['\",= ]+[\\w.@-]*:)"
              + "[^\\s'\"]+");

  private StoredErrors() {}

  /** Also drops each URL's user, path and query, and masks the argument of a secret's flag. */
  public static String redact(String error) {
    String text = URL.matcher(error).replaceAll("$1$2$3$4");
    text = FLAG.matcher(text).replaceAll("$1" + Secrets.MASK);
    return Secrets.mask(SHORT_FLAG.matcher(text).replaceAll("$1" + Secrets.MASK));
  }
}
