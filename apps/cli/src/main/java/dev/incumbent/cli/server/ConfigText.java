package dev.incumbent.cli.server;

import dev.incumbent.cli.CommandFailedException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/**
 * Reads the text of a configuration file. It accepts UTF-8 or UTF-16, tabs in place of spaces, and
 * comments in any encoding. Anything ambiguous is rejected with its line and column.
 */
final class ConfigText {
  private static final int LAST_ASCII = 127;
  private static final int MAX_BYTES = 1 << 18;
  private static final String TYPOGRAPHIC_QUOTES = "“”„‘’‚«»";

  /** An encoding and its byte order mark, one character per byte. */
  private record Mark(String bytes, Charset charset) {
    /** A longer mark comes before any mark that is a prefix of it. */
    private static final List<Mark> ALL =
        List.of(
            new Mark("\u00ff\u00fe\0\0", Charset.forName("UTF-32LE")),
            new Mark("\0\0\u00fe\u00ff", Charset.forName("UTF-32BE")),
            new Mark("\u00ef\u00bb\u00bf", StandardCharsets.UTF_8),
            new Mark("\u00ff\u00fe", StandardCharsets.UTF_16LE),
            new Mark("\u00fe\u00ff", StandardCharsets.UTF_16BE));
  }

  private final Path file;
  private final String text;
  private final boolean unknownEncoding;

  private ConfigText(Path file, String text, boolean unknownEncoding) {
    this.file = file;
    this.text = text;
    this.unknownEncoding = unknownEncoding;
  }

  /** Returns the text without comments, with the line and column positions of the file. */
  static String read(Path file) {
    ConfigText read = decode(file, bytes(file));
    StringBuilder lines = new StringBuilder();
    int number = 0;
    for (String line : read.text.lines().toList()) {
      number++;
      read.append(lines, line, number);
      lines.append('\n');
    }
    if (lines.toString().isBlank()) {
      throw CommandFailedException.badInput(
          "file '" + file + "' is empty: expected the node's settings, at least listen and data");
    }
    return lines.toString();
  }

  private static byte[] bytes(Path file) {
    String problem;
    try (InputStream in = Files.newInputStream(file)) {
      byte[] bytes = in.readNBytes(MAX_BYTES + 1);
      if (bytes.length <= MAX_BYTES) {
        return bytes;
      }
      problem = "is too large for a configuration file";
    } catch (NoSuchFileException e) {
      problem = "does not exist";
    } catch (AccessDeniedException e) {
      problem = "is not readable by this user";
    } catch (IOException e) {
      problem = "cannot be read (" + e.getMessage() + ")";
    }
    throw CommandFailedException.badInput(
        "file '%s' %s: expected a readable YAML file of at most %s KiB"
            .formatted(file, problem, MAX_BYTES >> 10));
  }

  private static ConfigText decode(Path file, byte[] bytes) {
    String latin = new String(bytes, StandardCharsets.ISO_8859_1);
    for (Mark mark : Mark.ALL) {
      if (latin.startsWith(mark.bytes())) {
        int begin = mark.bytes().length();
        String text = new String(bytes, begin, bytes.length - begin, mark.charset());
        return new ConfigText(file, text, false);
      }
    }
    try {
      String text = StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
      return new ConfigText(file, text, false);
    } catch (CharacterCodingException e) {
      return new ConfigText(file, latin, true);
    }
  }

  /** Adds a line up to its comment. */
  private void append(StringBuilder lines, String line, int number) {
    char quote = 0;
    char before = ' ';
    for (int i = 0; i < line.length(); i++) {
      char c = line.charAt(i);
      boolean mayBegin = " \t[,".indexOf(before) >= 0;
      if (quote == 0 && c == '#' && mayBegin) {
        return;
      }
      requireKnown(c, number, i + 1);
      if (quote == 0) {
        requirePlain(c, number, i + 1);
        if (mayBegin && TYPOGRAPHIC_QUOTES.indexOf(c) >= 0) {
          throw refused(
              "contains the typographic quote " + c, number, i + 1, "plain quotes, \" or '");
        }
        quote = mayBegin && (c == '"' || c == '\'') ? c : 0;
      } else if (c == quote) {
        quote = 0;
      }
      lines.append(quote == 0 && c == '\t' ? ' ' : c);
      before = c;
    }
  }

  private void requireKnown(char c, int line, int column) {
    if (unknownEncoding && c > LAST_ASCII) {
      throw refused(
          "is not valid UTF-8: it contains the byte " + Integer.toHexString(c),
          line,
          column,
          "UTF-8, or UTF-16 with a byte order mark");
    }
  }

  /** YAML would make a character that only looks like a space part of the value. */
  private void requirePlain(char c, int line, int column) {
    boolean looksLikeNone = Character.getType(c) == Character.FORMAT;
    if (c != ' ' && (Character.isSpaceChar(c) || looksLikeNone)) {
      String name = String.valueOf(Character.getName(c)).toLowerCase(Locale.ROOT);
      throw refused(
          String.format(Locale.ROOT, "contains a %s (U+%04X)", name, (int) c),
          line,
          column,
          "plain spaces outside quotes");
    }
  }

  private CommandFailedException refused(String what, int line, int column, String allowed) {
    return CommandFailedException.badInput(
        "file '"
            + file
            + "' "
            + what
            + " at line "
            + line
            + ", column "
            + column
            + ": expected "
            + allowed);
  }
}
