package dev.incumbent.election;

import java.nio.charset.StandardCharsets;
import java.util.Objects;
import org.jetbrains.annotations.ApiStatus;

/**
 * Validates the names of elections, candidates, nodes and fences. A name has 1 to 255 bytes of
 * UTF-8, no control characters, and no leading or trailing space.
 */
@ApiStatus.Internal
public final class Names {
  /** The maximum length of a name, in bytes of UTF-8. */
  public static final int MAX_BYTES = 255;

  /** A description of the rule, for error messages. */
  public static final String ALLOWED =
      "allowed 1 to " + MAX_BYTES + " bytes of UTF-8, no control characters, no space at the ends";

  private Names() {}

  /**
   * Returns {@code name} if it is valid.
   *
   * @param what what the name is for, such as "election name"; used in the error message
   * @throws IllegalArgumentException if the name is invalid; the message gives the value and the
   *     rule
   * @throws NullPointerException if the name is null
   */
  public static String require(String what, String name) {
    Objects.requireNonNull(name, () -> what + " is null: " + ALLOWED);
    int bytes = name.getBytes(StandardCharsets.UTF_8).length;
    if (bytes == 0) {
      throw new IllegalArgumentException(what + " is empty: " + ALLOWED);
    }
    if (bytes > MAX_BYTES) {
      throw new IllegalArgumentException(
          what
              + " '"
              + printable(name.substring(0, 20))
              + "…' has "
              + bytes
              + " bytes: "
              + ALLOWED);
    }
    if (hasForbidden(name)) {
      throw new IllegalArgumentException(
          what + " '" + printable(name) + "' contains a control character: " + ALLOWED);
    }
    if (isSpace(name.codePointAt(0)) || isSpace(name.codePointBefore(name.length()))) {
      throw new IllegalArgumentException(
          what + " '" + name + "' starts or ends with a space: " + ALLOWED);
    }
    return name;
  }

  private static boolean hasForbidden(String name) {
    int codePoint;
    for (int at = 0; at < name.length(); at += Character.charCount(codePoint)) {
      codePoint = name.codePointAt(at);
      if (isForbidden(codePoint)) {
        return true;
      }
    }
    return false;
  }

  private static boolean isForbidden(int codePoint) {
    int type = Character.getType(codePoint);
    return type == Character.CONTROL
        || type == Character.SURROGATE
        || type == Character.LINE_SEPARATOR
        || type == Character.PARAGRAPH_SEPARATOR;
  }

  private static boolean isSpace(int codePoint) {
    return Character.isWhitespace(codePoint) || Character.isSpaceChar(codePoint);
  }

  private static String printable(String name) {
    StringBuilder text = new StringBuilder();
    name.codePoints()
        .forEach(c -> {
          if (isForbidden(c)) {
            text.append(String.format("\\u%04x", c));
          } else {
            text.appendCodePoint(c);
          }
        });
    return text.toString();
  }
}
