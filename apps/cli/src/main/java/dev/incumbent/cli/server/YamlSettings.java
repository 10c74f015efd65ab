package dev.incumbent.cli.server;

import dev.incumbent.cli.CommandFailedException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.CharacterCodingException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Parse;
import org.snakeyaml.engine.v2.common.Anchor;
import org.snakeyaml.engine.v2.common.ScalarStyle;
import org.snakeyaml.engine.v2.events.AliasEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.events.ScalarEvent;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;

/**
 * Reads a flat YAML map whose values are texts or lists of texts. It works on the parser's events
 * and stops at the first that does not fit, so deep nesting and alias bombs cost nothing.
 *
 * <p>Errors name the line and column, and no content but a setting's name: the file may be the
 * wrong one, and hold secrets.
 */
final class YamlSettings {
  private static final int MAX_VALUE_CHARS = 4_096;
  private static final int MAX_LIST_ITEMS = 100;
  private static final int MAX_FILE_BYTES = 1 << 18;

  /**
   * Invisible characters, and typographic quotes at the start of a word or the end of the value.
   * YAML makes them part of an unquoted value, which would then name another data directory.
   */
  private static final Pattern MISLEADING =
      Pattern.compile("[\\p{Z}\\p{Cf}\\p{Cc}&&[^ \\n]]|(?<![^\\s,])[“”„‘’‚«»]|[“”„‘’‚«»]$");

  private final Path file;
  private final List<String> keys;
  private final Iterator<Event> events;
  private final Map<Anchor, String> anchors = new HashMap<>();

  private YamlSettings(Path file, List<String> keys, InputStream in) {
    this.file = file;
    this.keys = keys;
    this.events = new Parse(LoadSettings.builder().build()).parseInputStream(in).iterator();
  }

  /** Returns a {@code String} or a {@code List<String>} for each of the keys that the file has. */
  static Map<String, Object> read(Path file, List<String> keys) {
    try {
      return new YamlSettings(file, keys, open(file)).settings();
    } catch (YamlEngineException e) {
      if (e.getCause() instanceof CharacterCodingException) {
        throw CommandFailedException.badInput(
            "file '%s' is not valid Unicode: expected UTF-8, or UTF-16 with a byte order mark"
                .formatted(file));
      }
      throw notYaml(file, problem(e));
    } catch (NumberFormatException _) {
      throw notYaml(file, "an escape sequence is out of range");
    }
  }

  /** The parser's own limit does not bound a single comment or value. */
  private static InputStream open(Path file) {
    String problem;
    try (InputStream in = Files.newInputStream(file)) {
      byte[] bytes = in.readNBytes(MAX_FILE_BYTES + 1);
      if (bytes.length <= MAX_FILE_BYTES) {
        return new ByteArrayInputStream(bytes);
      }
      problem = "is too large for a configuration file";
    } catch (NoSuchFileException _) {
      problem = "does not exist";
    } catch (AccessDeniedException _) {
      problem = "is not readable by this user";
    } catch (IOException e) {
      problem = "cannot be read (" + e.getMessage() + ")";
    }
    throw CommandFailedException.badInput(
        "file '%s' %s: expected a readable YAML file of at most %s KiB"
            .formatted(file, problem, MAX_FILE_BYTES >> 10));
  }

  private static String problem(YamlEngineException e) {
    if (e instanceof MarkedYamlEngineException marked) {
      String problem = marked.getProblem() + place(marked.getProblemMark());
      return marked.getContextMark().isEmpty()
          ? problem
          : problem + ", " + marked.getContext() + place(marked.getContextMark());
    }
    return "it contains binary data or control characters";
  }

  private static String place(Optional<Mark> mark) {
    return mark.map(it -> " at line %s, column %s".formatted(it.getLine() + 1, it.getColumn() + 1))
        .orElse("");
  }

  private static CommandFailedException notYaml(Path file, String problem) {
    return CommandFailedException.badInput(
        "file '%s' is not valid YAML (%s): expected one 'name: value' line per setting"
            .formatted(file, problem));
  }

  private Map<String, Object> settings() {
    Event first = next();
    while (is(first, Event.ID.StreamStart) || is(first, Event.ID.DocumentStart)) {
      first = next();
    }
    if (is(first, Event.ID.StreamEnd)) {
      throw CommandFailedException.badInput(
          "file '" + file + "' is empty: expected the node's settings, at least listen and data");
    }
    if (!is(first, Event.ID.MappingStart)) {
      throw CommandFailedException.badInput(
          "file '" + file + "' has no settings: expected a map with keys from " + keys);
    }
    Map<String, Object> values = new TreeMap<>();
    for (Event name = next(); !is(name, Event.ID.MappingEnd); name = next()) {
      String key = key(name);
      if (values.put(key, value(key, next())) != null) {
        throw notYaml(file, "duplicate key " + key + place(name.getStartMark()));
      }
    }
    events.forEachRemaining(this::requireNoContent);
    return values;
  }

  private Event next() {
    Event event = events.next();
    if (event instanceof ScalarEvent scalar
        && scalar.getScalarStyle() != ScalarStyle.SINGLE_QUOTED
        && scalar.getScalarStyle() != ScalarStyle.DOUBLE_QUOTED) {
      Matcher found = MISLEADING.matcher(scalar.getValue());
      if (found.find()) {
        int character = found.group().codePointAt(0);
        String name = String.valueOf(Character.getName(character)).toLowerCase(Locale.ROOT);
        throw CommandFailedException.badInput(
            "file '%s' has a %s (U+%04X) in the unquoted text%s: expected plain spaces, and the plain quotes \" or '"
                .formatted(file, name, character, place(event.getStartMark())));
      }
    }
    return event;
  }

  private void requireNoContent(Event event) {
    boolean text = event instanceof ScalarEvent scalar && !scalar.getValue().isEmpty();
    if (text || is(event, Event.ID.MappingStart) || is(event, Event.ID.SequenceStart)) {
      throw CommandFailedException.badInput(
          "file '%s' has a second YAML document%s: expected only one"
              .formatted(file, place(event.getStartMark())));
    }
  }

  private String key(Event event) {
    String key = event instanceof ScalarEvent scalar ? scalar.getValue() : "";
    if (keys.contains(key)) {
      return key;
    }
    String shown = key.matches("[A-Za-z][A-Za-z_. -]{0,30}") ? "'" + key + "'" : "the setting";
    throw CommandFailedException.badInput(
        "%s in file '%s' is unknown%s: expected one of %s"
            .formatted(shown, file, place(event.getStartMark()), keys));
  }

  private Object value(String key, Event event) {
    if (!is(event, Event.ID.SequenceStart)) {
      return text(key, event);
    }
    List<String> items = new ArrayList<>();
    for (Event item = next(); !is(item, Event.ID.SequenceEnd); item = next()) {
      items.add(text(key, item));
      if (items.size() > MAX_LIST_ITEMS) {
        throw refused(key, "is too long", item, "at most " + MAX_LIST_ITEMS + " items");
      }
    }
    return items;
  }

  private String text(String key, Event event) {
    if (event instanceof AliasEvent alias) {
      String text = anchors.get(alias.getAlias());
      if (text == null) {
        throw refused(key, "has an unusable alias", event, "an alias of an earlier single value");
      }
      return text;
    }
    if (!(event instanceof ScalarEvent scalar)) {
      throw refused(key, "is nested", event, ServerFile.form(key));
    }
    String text = scalar.getValue();
    if (text.isEmpty() && scalar.isPlain()) {
      throw refused(key, "is empty", event, "a value; remove the line to use the default");
    }
    if (text.length() > MAX_VALUE_CHARS) {
      throw refused(key, "is too long", event, "at most " + MAX_VALUE_CHARS + " characters");
    }
    scalar.getAnchor().ifPresent(anchor -> anchors.put(anchor, text));
    return text;
  }

  private CommandFailedException refused(String key, String problem, Event at, String allowed) {
    return CommandFailedException.badInput(
        "'%s' in file '%s' %s%s: expected %s"
            .formatted(key, file, problem, place(at.getStartMark()), allowed));
  }

  private static boolean is(Event event, Event.ID id) {
    return event.getEventId() == id;
  }
}
