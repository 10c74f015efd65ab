package dev.incumbent.cli.agent;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import dev.incumbent.agent.Agent;
import java.io.InputStreamReader;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** Checks exchanges against {@code openapi.json}. A field that it does not describe is an error. */
final class OpenApiFile {
  static final JsonObject ROOT =
      JsonParser.parseReader(
              new InputStreamReader(
                  Agent.class.getResourceAsStream("openapi.json"), StandardCharsets.UTF_8))
          .getAsJsonObject();

  private OpenApiFile() {}

  static HttpResponse<String> check(String requestBody, HttpResponse<String> response) {
    String path = response.uri().getRawPath();
    if (response.statusCode() != 200 && !path.equals("/ready")) {
      check(at(ROOT, "components", "schemas", "Error"), JsonParser.parseString(response.body()));
      return response;
    }
    String template =
        at(ROOT, "paths").keySet().stream()
            .filter(it -> path.matches(it.replaceAll("\\{.*}", "[^/]+")))
            .findAny()
            .orElseThrow();
    JsonObject operation =
        at(ROOT, "paths", template, response.request().method().equals("GET") ? "get" : "post");
    for (String pair : Objects.toString(response.uri().getQuery(), "").split("&", -1)) {
      if (!pair.isEmpty()) {
        assertThat(operation.getAsJsonArray("parameters"))
            .anyMatch(it -> pair.startsWith(at(it).get("name").getAsString() + "="));
      }
    }
    String type = response.headers().firstValue("Content-Type").orElseThrow().split(";", -1)[0];
    if (operation.has("requestBody")) {
      check(
          at(operation, "requestBody", "content", type, "schema"),
          JsonParser.parseString(requestBody));
    }
    JsonObject content = at(operation, "responses", "" + response.statusCode(), "content", type);
    if (content.has("schema")) {
      check(at(content, "schema"), JsonParser.parseString(response.body()));
    }
    return response;
  }

  static void check(JsonObject schema, JsonElement value) {
    JsonElement types = schema.get("type");
    assertThat(types instanceof JsonArray several ? several.asList() : List.of(types))
        .as("the type of %s", value)
        .contains(new JsonPrimitive(typeOf(value)));
    if (schema.has("enum")) {
      assertThat(schema.getAsJsonArray("enum")).contains(value);
    }
    if (value instanceof JsonPrimitive number
        && number.isNumber()
        && number.getAsLong() > Integer.MAX_VALUE) {
      assertThat(schema.get("format")).isEqualTo(new JsonPrimitive("int64"));
    }
    if (value instanceof JsonObject map
        && schema.get("additionalProperties") instanceof JsonObject entry) {
      map.asMap().values().forEach(it -> check(at(entry), it));
    } else if (value instanceof JsonObject object) {
      assertThat(schema.getAsJsonArray("required")).allMatch(it -> object.has(it.getAsString()));
      object.asMap().forEach((name, field) -> check(at(schema, "properties", name), field));
    }
  }

  private static String typeOf(JsonElement value) {
    if (value instanceof JsonPrimitive primitive) {
      return primitive.isString() ? "string" : primitive.isBoolean() ? "boolean" : "integer";
    }
    return value.isJsonNull() ? "null" : value.isJsonArray() ? "array" : "object";
  }

  /** Descends by these keys, and follows references. */
  static JsonObject at(JsonElement start, String... keys) {
    JsonObject node = start.getAsJsonObject();
    if (node.has("$ref")) {
      node = at(ROOT, node.get("$ref").getAsString().substring(2).split("/", -1));
    }
    for (String key : keys) {
      node =
          at(
              Optional.ofNullable(node.get(key))
                  .orElseThrow(() -> new AssertionError("openapi.json lacks " + key)));
    }
    return node;
  }
}
