package dev.incumbent.cli;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * This process's arguments and environment as UTF-8, whatever the locale is.
 *
 * <p>The JVM decodes them in the locale's character set, which is ASCII under cron, and loses the
 * other bytes. They are read again from {@code /proc}. A byte that is not UTF-8 becomes the lone
 * surrogate U+DC00 + byte, so {@link #bytes} restores it for a child process.
 */
public final class ProcessText {
  /**
   * Set by the launcher to the number of variables {@code _INCUMBENT_CALLER_N} that hold, in
   * Base64, the environment with which it was started. Its shell drops and changes variables, and
   * it changes the locale and the JVM options itself.
   */
  private static final String CALLER_PARTS = "incumbent.caller.parts";

  private static final int ESCAPE = 0xDC00;

  private ProcessText() {}

  /** Returns the arguments of {@code main}, decoded again. */
  public static String[] arguments(String[] decoded) {
    List<String> raw = entries("/proc/self/cmdline");
    String[] arguments = new String[decoded.length];
    for (int i = 0; i < decoded.length; i++) {
      // The arguments are the last entries of the command line, unless they came from an @file.
      int at = raw.size() - decoded.length + i;
      boolean found = at >= 0 && ascii(raw.get(at)).equals(ascii(decoded[i]));
      arguments[i] = found ? raw.get(at) : withoutGuesses(decoded[i]);
    }
    return arguments;
  }

  /** Marks what the JVM may have decoded wrongly as unreadable. */
  private static String withoutGuesses(String decoded) {
    return decoded.replaceAll(isLocaleUtf8() ? "\ufffd" : "[^\\x00-\\x7f]", "\udcff");
  }

  /** Removes the characters that a wrong decoding could have changed. */
  private static String ascii(String text) {
    return text.replaceAll("[^\\x00-\\x7f]|\\?", "");
  }

  /** Returns the environment that the caller gave to the launcher, or else this process's. */
  public static Map<String, String> environment() {
    StringBuilder saved = new StringBuilder();
    for (int part = 1; part <= Integer.getInteger(CALLER_PARTS, 0); part++) {
      saved.append(System.getenv("_INCUMBENT_CALLER_" + part));
    }
    return System.getProperty(CALLER_PARTS) == null
        ? ownEnvironment()
        : variables(entries(Base64.getDecoder().decode(saved.toString())));
  }

  private static Map<String, String> ownEnvironment() {
    List<String> entries = entries("/proc/self/environ");
    return entries.isEmpty() ? System.getenv() : variables(entries);
  }

  private static Map<String, String> variables(List<String> entries) {
    Map<String, String> variables = new HashMap<>();
    for (String entry : entries) {
      String[] pair = entry.split("=", 2);
      if (pair.length == 2 && !pair[0].isEmpty()) {
        variables.putIfAbsent(pair[0], pair[1]);
      }
    }
    return variables;
  }

  private static List<String> entries(String file) {
    try {
      return entries(Files.readAllBytes(Path.of(file)));
    } catch (IOException _) {
      return List.of();
    }
  }

  private static List<String> entries(byte[] terminated) {
    List<String> entries = List.of(decode(terminated).split("\0", -1));
    return entries.subList(0, entries.size() - 1);
  }

  static String decode(byte[] bytes) {
    ByteBuffer in = ByteBuffer.wrap(bytes);
    CharBuffer out = CharBuffer.allocate(bytes.length);
    CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
    while (decoder.decode(in, out, true).isError()) {
      out.put((char) (ESCAPE + Byte.toUnsignedInt(in.get())));
    }
    return out.flip().toString();
  }

  /** Returns the bytes from which an argument or a variable was decoded. */
  public static byte[] bytes(String text) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    for (int c : text.codePoints().toArray()) {
      if (isEscape(c)) {
        bytes.write(c - ESCAPE);
      } else {
        bytes.writeBytes(Character.toString(c).getBytes(StandardCharsets.UTF_8));
      }
    }
    return bytes.toByteArray();
  }

  /** Whether the text was valid UTF-8. */
  static boolean isUtf8(String text) {
    return text.codePoints().noneMatch(ProcessText::isEscape);
  }

  private static boolean isEscape(int codePoint) {
    return codePoint >= ESCAPE + 0x80 && codePoint <= ESCAPE + 0xff;
  }

  /**
   * Rejects text that the JVM would encode wrongly for the operating system.
   *
   * @param what names the text in the message
   * @throws IllegalArgumentException if it is not ASCII and the JVM's locale is not UTF-8
   */
  public static void requireEncodable(String what, String text) {
    if (!isLocaleUtf8() && !StandardCharsets.US_ASCII.newEncoder().canEncode(text)) {
      throw new IllegalArgumentException(
          "%s '%s' is not ASCII, and Java was started without a UTF-8 locale. Set LC_ALL=C.UTF-8"
              .formatted(what, text));
    }
  }

  /**
   * Returns the path whose bytes are the UTF-8 of {@code text}.
   *
   * @throws IllegalArgumentException if the JVM's locale cannot express it
   */
  public static Path path(String text) {
    requireEncodable("path", text);
    Path path = Path.of(text);
    if (!path.isAbsolute()) {
      requireEncodable("the working directory", System.getProperty("user.dir"));
    }
    return path;
  }

  private static boolean isLocaleUtf8() {
    return System.getProperty("sun.jnu.encoding", "UTF-8").equalsIgnoreCase("UTF-8");
  }

  /** Undoes the launcher's changes to the environment for a user's command. */
  public static ProcessBuilder inCallerEnvironment(ProcessBuilder builder) {
    Map<String, String> caller = environment();
    Map<String, String> own = ownEnvironment();
    own.keySet().stream()
        .filter(it -> !caller.containsKey(it))
        .forEach(builder.environment()::remove);
    // Setting an unchanged variable again would lose its bytes that are not UTF-8.
    caller.forEach((name, value) -> {
      if (!value.equals(own.get(name))) {
        builder.environment().put(name, value);
      }
    });
    return builder;
  }
}
