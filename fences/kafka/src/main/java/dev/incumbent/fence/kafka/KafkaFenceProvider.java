package dev.incumbent.fence.kafka;

import dev.incumbent.fencing.ManagedFence;
import dev.incumbent.fencing.internal.FenceReplicas;
import dev.incumbent.spi.CoordinatorUri;
import dev.incumbent.spi.FenceProvider;
import dev.incumbent.spi.FenceSettings;
import dev.incumbent.spi.Reloading;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Properties;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jetbrains.annotations.ApiStatus;

/**
 * Opens a {@link KafkaFence} by the URI {@code kafka://HOST:PORT[,HOST:PORT…]/TOPIC[?config=FILE]}.
 * The file has the client's properties, such as those for TLS and SASL, and is read again for each
 * new client.
 */
@ApiStatus.Internal
public final class KafkaFenceProvider implements FenceProvider, FenceReplicas {
  private static final String BROKER = "(?:[\\w.-]+|\\[[\\p{XDigit}:.]+]):\\d{1,5}";
  private static final Pattern FORM =
      Pattern.compile(
          "kafka://(" + BROKER + "(?:," + BROKER + ")*)/([^/?#]+)(?:\\?config=([^&#]+))?");

  @Override
  public Set<String> schemes() {
    return Set.of("kafka");
  }

  @Override
  public ManagedFence open(CoordinatorUri uri, FenceSettings settings) {
    Matcher form = FORM.matcher(uri.text());
    if (!form.matches()) {
      throw new IllegalArgumentException(
          "fence '%s' is malformed: expected kafka://HOST:PORT/TOPIC[?config=FILE],".formatted(uri)
              + " with any credentials in that file");
    }
    List<String> files = Stream.ofNullable(form.group(3)).map(CoordinatorUri::decode).toList();
    Supplier<KafkaClients> loader =
        () -> {
          Map<String, String> properties = new TreeMap<>();
          files.forEach(file -> properties.putAll(load(file)));
          properties.put("bootstrap.servers", form.group(1));
          return new KafkaClients(properties, settings.timeout());
        };
    return new KafkaFence<>(new Reloading<>(files, loader), form.group(2), System::nanoTime);
  }

  @Override
  public OptionalInt findReplicas(ManagedFence fence) {
    return ((KafkaFence<?, ?>) fence).findReplicas();
  }

  private static Map<String, String> load(String file) {
    Properties properties = new Properties();
    try (InputStream in = Files.newInputStream(Path.of(file))) {
      properties.load(in);
    } catch (IOException e) {
      throw new IllegalArgumentException(
          "the Kafka settings in '" + file + "' cannot be read: check the path and its permissions",
          e);
    }
    Map<String, String> loaded = new TreeMap<>();
    properties.forEach((name, value) -> loaded.put(name.toString(), value.toString()));
    return loaded;
  }
}
