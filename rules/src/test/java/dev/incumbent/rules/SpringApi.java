package dev.incumbent.rules;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.lang.reflect.Parameter;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/** What a Spring Boot application can put in its configuration, one line per promise. */
final class SpringApi {
  private SpringApi() {}

  /** Adds the name, type and default of each property that Spring binds to this record. */
  static void addBound(Promises promises, Class<?> record) throws NoSuchMethodException {
    addBound(promises, record.getAnnotation(ConfigurationProperties.class).value(), record);
  }

  static void addBound(Promises promises, String prefix, Class<?> record)
      throws NoSuchMethodException {
    RecordComponent[] components = record.getRecordComponents();
    Class<?>[] types = Stream.of(components).map(RecordComponent::getType).toArray(Class<?>[]::new);
    Parameter[] parameters = record.getDeclaredConstructor(types).getParameters();
    for (int i = 0; i < components.length; i++) {
      String name =
          prefix
              + "."
              + components[i].getName().replaceAll("[A-Z]", "-$0").toLowerCase(Locale.ROOT);
      if (types[i].isRecord()) {
        addBound(promises, name, types[i]);
        continue;
      }
      List<String> lines = new ArrayList<>(List.of("is bound to a " + types[i].getTypeName()));
      DefaultValue fallback = parameters[i].getAnnotation(DefaultValue.class);
      if (fallback != null) {
        lines.add("defaults to " + String.join(",", fallback.value()));
      }
      promises.add(name, lines);
    }
  }

  /** Adds the properties in Spring's metadata, which also has those that only a condition reads. */
  static void addDocumented(Promises promises, String metadata) {
    for (JsonElement element :
        JsonParser.parseString(metadata).getAsJsonObject().getAsJsonArray("properties")) {
      JsonObject property = element.getAsJsonObject();
      promises.add(
          property.get("name").getAsString(),
          List.of("is documented as a " + property.get("type").getAsString()));
    }
  }

  /** Adds the classes of an imports file: applications exclude and order them by name. */
  static void addAutoConfigurations(Promises promises, String imports) {
    promises.add(
        "auto-configurations",
        imports.lines().filter(line -> !line.isBlank() && !line.startsWith("#")).toList());
  }
}
