package dev.incumbent.cli.server;

import dev.incumbent.cli.CommandFailedException;
import dev.incumbent.cli.DurationConverter;
import dev.incumbent.cli.ProcessText;
import dev.incumbent.cli.http.AddressConverter;
import java.lang.System.Logger.Level;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.TypeConversionException;

/**
 * Reads a node's settings from a YAML file. A key that is not in {@link #KEYS} is rejected by name.
 *
 * <p>All values are read as strings, and each setting parses its own, so {@code True}, {@code yes}
 * and {@code "true"} are equivalent.
 */
final class ServerFile {
  private static final System.Logger LOG = System.getLogger("dev.incumbent.node");

  private static final List<String> KEYS =
      List.of(
          "listen",
          "data",
          "raft-port",
          "peers",
          "bootstrap",
          "join",
          "preferred-leader",
          "insecure-network",
          "credential",
          "bind",
          "max-ttl",
          "history",
          "election-timeout-min",
          "election-timeout-max",
          "suspicion-timeout-min",
          "http",
          "verbose");

  private static final List<String> YES = List.of("true", "yes", "on");
  private static final List<String> NO = List.of("false", "no", "off");

  private final Path file;
  private final PlaceholderText placeholders;
  private final Map<String, Object> values;

  private ServerFile(Path file, PlaceholderText placeholders, Map<String, Object> values) {
    this.file = file;
    this.placeholders = placeholders;
    this.values = values;
  }

  /**
   * Reads the settings in a file.
   *
   * @param environment the values of the variables that the file refers to
   */
  static ServerSettings read(Path file, Map<String, String> environment) {
    return new ServerFile(file, new PlaceholderText(environment), YamlSettings.read(file, KEYS))
        .settings();
  }

  private ServerSettings settings() {
    return new ServerSettings(
        text("listen"),
        number("raft-port"),
        peers(),
        data(),
        yes("bootstrap"),
        yes("join"),
        yes("preferred-leader"),
        yes("insecure-network"),
        new ServerSettings.Network(credential(), text("bind")),
        new ServerSettings.Tuning(
            duration("max-ttl"),
            number("history"),
            duration("election-timeout-min"),
            duration("election-timeout-max"),
            duration("suspicion-timeout-min")),
        new ServerSettings.Service(read("http", new AddressConverter()::convert), yes("verbose")));
  }

  /** An empty value is an error: an unset variable must not turn TLS off. */
  private Optional<String> credential() {
    Optional<String> files = text("credential");
    if (files.isEmpty() && values.containsKey("credential")) {
      throw refused("credential", "empty", "a file name");
    }
    return files;
  }

  /**
   * Keeps an existing directory whose name contains a literal {@code $NAME}. In the expanded one, a
   * node with {@code bootstrap} would form a new cluster and grant token 1 again.
   */
  private Optional<Path> data() {
    if (values.get("data") instanceof String text && PlaceholderText.hasBareVariable(text)) {
      Path literal = ProcessText.path(expanded("data", text, placeholders::expandBraced));
      if (Files.isDirectory(literal)) {
        LOG.log(
            Level.WARNING,
            "the existing data directory {0} is used without expanding the $ in its name. To"
                + " change that, stop the node and move the directory to the expanded path",
            literal.toAbsolutePath());
        return Optional.of(literal);
      }
    }
    return read("data", ProcessText::path);
  }

  /** Describes the form of a setting's value, for error messages. */
  static String form(String key) {
    return key.equals("peers") ? "a list of host:port addresses" : "a single value";
  }

  /** Accepts a YAML list, or one string separated by commas or spaces. */
  private List<String> peers() {
    Object value = values.getOrDefault("peers", "");
    Stream<?> lines = value instanceof List<?> list ? list.stream() : Stream.of(value);
    return ServerSettings.splitPeers(
        lines.map(line -> expanded("peers", line, placeholders::expand)).toList());
  }

  private Optional<Boolean> yes(String key) {
    return read(
        key,
        text -> {
          String word = text.toLowerCase(Locale.ROOT);
          if (!YES.contains(word) && !NO.contains(word)) {
            throw refused(key, text, "true or false");
          }
          return YES.contains(word);
        });
  }

  private Optional<Integer> number(String key) {
    return read(
        key,
        text -> {
          if (!text.matches("-?[0-9]{1,9}")) {
            throw refused(key, text, "an integer");
          }
          return Integer.valueOf(text);
        });
  }

  private Optional<Duration> duration(String key) {
    return read(key, new DurationConverter()::convert);
  }

  private Optional<String> text(String key) {
    return read(key, Function.identity());
  }

  /** The value of a setting, empty if it is missing or YAML's null. */
  private <T> Optional<T> read(String key, Function<String, T> reader) {
    String text = expanded(key, values.getOrDefault(key, ""), placeholders::expand);
    if (text.isEmpty() || text.equals("~") || text.equals("null")) {
      return Optional.empty();
    }
    try {
      return Optional.of(reader.apply(text));
    } catch (TypeConversionException | IllegalArgumentException e) {
      throw CommandFailedException.badInput(
          "'" + key + "' in file '" + file + "': " + e.getMessage());
    }
  }

  private String expanded(String key, @Nullable Object value, UnaryOperator<String> expansion) {
    if (!(value instanceof String text)) {
      throw refused(key, "a list", form(key));
    }
    try {
      return expansion.apply(text.strip());
    } catch (IllegalArgumentException e) {
      throw CommandFailedException.badInput(
          "'" + key + "' in file '" + file + "': " + e.getMessage());
    }
  }

  private CommandFailedException refused(String key, String value, String allowed) {
    return CommandFailedException.badInput(
        "'" + key + "' in file '" + file + "' is " + value + ": expected " + allowed);
  }
}
