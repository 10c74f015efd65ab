package dev.incumbent.cli.server;

import dev.incumbent.cli.CommandFailedException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Parse;
import org.snakeyaml.engine.v2.common.Anchor;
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
 * <p>Errors name the line, and none of its content but a setting's name: the file may be the wrong
 * one, and hold secrets.
 */
final class YamlSettings {
  private static final int MAX_VALUE_CHARS = 4_096;
  private static final int MAX_LIST_ITEMS = 100;

  private final Path file;
  private final List<String> keys;
  private final Iterator<Event> events;
  private final Map<Anchor, String> anchors = new HashMap<>();

  private YamlSettings(Path file, List<String> keys, String text) {
    this.file = file;
    this.keys = keys;
    this.events = new Parse(LoadSettings.builder().build()).parseString(text).iterator();
  }

  /** Returns a {@code String} or a {@code List<String>} for each of the keys that the file has. */
  static Map<String, Object> read(Path file, List<String> keys) {
    String text = ConfigText.read(file);
    try {
      return new YamlSettings(file, keys, text).settings();
    } catch (YamlEngineException e) {
      throw notYaml(file, problem(e));
    }
  }

  private static String problem(YamlEngineException e) {
    if (e instanceof MarkedYamlEngineException marked && marked.getProblemMark().isPresent()) {
      Mark mark = marked.getProblemMark().get();
      return "%s at line %s, column %s"
          .formatted(marked.getProblem(), mark.getLine() + 1, mark.getColumn() + 1);
    }
    return "it contains binary data or control characters";
  }

  private static CommandFailedException notYaml(Path file, String problem) {
    return CommandFailedException.badInput(
        "file '%s' is not valid YAML (%s): expected one 'name: value' line per setting"
            .formatted(file, problem));
  }

  private Map<String, Object> settings() {
    Event first = events.next();
    while (is(first, Event.ID.StreamStart) || is(first, Event.ID.DocumentStart)) {
      first = events.next();
    }
    if (!is(first, Event.ID.MappingStart)) {
      throw CommandFailedException.badInput(
          "file '" + file + "' has no settings: expected a map with keys from " + keys);
    }
    Map<String, Object> values = new TreeMap<>();
    for (Event name = events.next(); !is(name, Event.ID.MappingEnd); name = events.next()) {
      String key = key(name);
      if (values.put(key, value(key, events.next())) != null) {
        throw notYaml(file, "duplicate key " + key + " at line " + line(name));
      }
    }
    events.forEachRemaining(this::requireNoContent);
    return values;
  }

  private void requireNoContent(Event event) {
    boolean text = event instanceof ScalarEvent scalar && !scalar.getValue().isEmpty();
    if (text || is(event, Event.ID.MappingStart) || is(event, Event.ID.SequenceStart)) {
      throw CommandFailedException.badInput(
          "file '%s' has a second YAML document at line %s: expected only one"
              .formatted(file, line(event)));
    }
  }

  private String key(Event event) {
    String key = event instanceof ScalarEvent scalar ? scalar.getValue() : "";
    if (keys.contains(key)) {
      return key;
    }
    String shown = key.matches("[A-Za-z][A-Za-z_. -]{0,30}") ? "'" + key + "'" : "the setting";
    throw CommandFailedException.badInput(
        "%s in file '%s' is unknown at line %s: expected one of %s"
            .formatted(shown, file, line(event), keys));
  }

  private Object value(String key, Event event) {
    if (!is(event, Event.ID.SequenceStart)) {
      return text(key, event);
    }
    List<String> items = new ArrayList<>();
    for (Event item = events.next(); !is(item, Event.ID.SequenceEnd); item = events.next()) {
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
        "'%s' in file '%s' %s at line %s: expected %s"
            .formatted(key, file, problem, line(at), allowed));
  }

  private static boolean is(Event event, Event.ID id) {
    return event.getEventId() == id;
  }

  private static int line(Event event) {
    return event.getStartMark().map(mark -> mark.getLine() + 1).orElse(0);
  }
}
