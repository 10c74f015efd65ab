package dev.incumbent.agent;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonPrimitive;
import com.google.gson.Strictness;
import com.sun.net.httpserver.Headers;
import dev.incumbent.output.Output;
import java.net.URLDecoder;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * The input of one API call. Its accessors throw {@link IllegalArgumentException} for anything
 * malformed or unknown, so that a misspelt safety option is never ignored.
 */
final class ApiRequest {
  private static final Gson GSON = new GsonBuilder().setStrictness(Strictness.STRICT).create();

  private final String parameter;
  private final String query;
  private final Headers headers;
  private final byte[] body;

  ApiRequest(String parameter, String query, Headers headers, byte[] body) {
    this.parameter = parameter;
    this.query = query;
    this.headers = headers;
    this.body = body;
  }

  /** Unlike an unknown field, a header is ignored by an agent that is older than its client. */
  Optional<String> header(String name) {
    return Optional.ofNullable(headers.getFirst(name)).filter(it -> !it.isBlank());
  }

  /** The decoded value of the placeholder in the endpoint's path. */
  String parameter() {
    String bytes = URLDecoder.decode(parameter.replace("+", "%2B"), StandardCharsets.ISO_8859_1);
    return utf8("path", bytes.getBytes(StandardCharsets.ISO_8859_1));
  }

  private static String utf8(String what, byte[] bytes) {
    try {
      return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
    } catch (CharacterCodingException _) {
      throw new IllegalArgumentException("the " + what + " is malformed: expected UTF-8");
    }
  }

  /** The query, which may have only these parameters. */
  Body query(String... allowed) {
    JsonObject fields = new JsonObject();
    for (String pair : query.split("&", -1)) {
      String[] parts = pair.split("=", 2);
      String value = parts.length == 2 ? parts[1] : "";
      if (value.matches("[0-9]{1,18}")) {
        fields.addProperty(parts[0], Long.parseLong(value));
      } else if (!pair.isEmpty()) {
        fields.addProperty(parts[0], value);
      }
    }
    return new Body(fields, allowed);
  }

  /** The JSON object in the body, which may have only these fields. */
  Body body(String... allowed) {
    query();
    String text = utf8("body", body);
    try {
      return new Body(
          text.isBlank() ? new JsonObject() : GSON.fromJson(text, JsonObject.class), allowed);
    } catch (JsonParseException _) {
      throw new IllegalArgumentException("the body is malformed: expected a JSON object");
    }
  }

  /** Named values. A null counts as absent. */
  static final class Body {
    private final JsonObject fields;

    private Body(JsonObject fields, String... allowed) {
      this.fields = fields;
      for (String name : fields.keySet()) {
        if (name.startsWith("surviveOutages")) {
          throw new IllegalArgumentException(
              "the agent cannot survive outages, because an application's effects may bypass the fence: remove the field, and raise --ttl instead");
        }
        if (!List.of(allowed).contains(name)) {
          throw new IllegalArgumentException(
              "'%.40s' is unknown: expected only %s".formatted(name, List.of(allowed)));
        }
      }
    }

    Optional<String> text(String name) {
      return primitive(name, "a string", JsonPrimitive::isString).map(JsonElement::getAsString);
    }

    boolean flag(String name) {
      return primitive(name, "true or false", JsonPrimitive::isBoolean)
          .map(JsonElement::getAsBoolean)
          .orElse(false);
    }

    Optional<Long> number(String name, long min, long max) {
      Predicate<JsonPrimitive> isValid =
          it ->
              it.isNumber()
                  && it.getAsString().matches("-?[0-9]{1,18}")
                  && it.getAsLong() >= min
                  && it.getAsLong() <= max;
      return primitive(name, "an integer from " + min + " to " + max, isValid)
          .map(JsonElement::getAsLong);
    }

    /** One of these constants, spelt as in replies. */
    <E extends Enum<E>> Optional<E> choice(String name, List<E> allowed) {
      List<String> words = allowed.stream().map(Output::word).toList();
      return primitive(name, "one of " + words, it -> words.contains(it.getAsString()))
          .map(it -> allowed.get(words.indexOf(it.getAsString())));
    }

    List<String> texts(String name) {
      Predicate<JsonElement> isText = it -> it instanceof JsonPrimitive text && text.isString();
      Predicate<JsonElement> isValid =
          it -> it instanceof JsonArray array && array.asList().stream().allMatch(isText);
      return find(name, "an array of strings", isValid).stream()
          .flatMap(it -> it.getAsJsonArray().asList().stream())
          .map(JsonElement::getAsString)
          .toList();
    }

    IllegalArgumentException missing(String name) {
      return new IllegalArgumentException(name + " is missing from the body");
    }

    private Optional<JsonElement> primitive(
        String name, String expected, Predicate<JsonPrimitive> isValid) {
      return find(name, expected, it -> it instanceof JsonPrimitive value && isValid.test(value));
    }

    private Optional<JsonElement> find(
        String name, String expected, Predicate<JsonElement> isValid) {
      Optional<JsonElement> value =
          Optional.ofNullable(fields.get(name)).filter(it -> !it.isJsonNull());
      if (value.filter(isValid.negate()).isPresent()) {
        throw new IllegalArgumentException(name + " is invalid: expected " + expected);
      }
      return value;
    }
  }
}
