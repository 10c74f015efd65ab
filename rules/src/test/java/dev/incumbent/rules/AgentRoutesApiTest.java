package dev.incumbent.rules;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The agent's routes, from its OpenAPI file. The agent's own tests check it against that file. */
class AgentRoutesApiTest {
  private final JsonObject root =
      JsonParser.parseString(
              ProjectFiles.read("apps/agent/src/main/resources/dev/incumbent/agent/openapi.json"))
          .getAsJsonObject();

  @Test
  void keepsEveryRecordedRouteAndField() {
    promises().check("agent.txt");
  }

  @Test
  void reportsARemovedRouteOrFieldAndANewRequiredField() {
    Promises before = promises();

    at(root, "paths").remove("/v1/candidacies/{id}/resign");
    at(root, "components", "schemas", "Candidacy", "properties").remove("grant");
    at(root, "components", "schemas", "Campaign").getAsJsonArray("required").add("name");

    assertThat(before.brokenBy(promises()))
        .contains(
            "post /v1/candidacies/{id}/resign is gone",
            "post /v1/candidacies no longer has: 200.grant: string",
            "post /v1/candidacies has a new demand: must send body.name");
  }

  private Promises promises() {
    Promises promises = new Promises();
    for (String path : at(root, "paths").keySet()) {
      at(root, "paths", path)
          .asMap()
          .forEach(
              (method, operation) -> promises.add(method + " " + path, describe(at(operation))));
    }
    return promises;
  }

  private List<String> describe(JsonObject operation) {
    List<String> lines = new ArrayList<>();
    for (JsonElement parameter : values(operation, "parameters")) {
      addSchema(
          lines, "parameter " + at(parameter).get("name").getAsString(), at(parameter, "schema"));
    }
    JsonObject body = at(operation, "requestBody", "content", "application/json", "schema");
    addSchema(lines, "body", body);
    values(body, "required")
        .forEach(it -> lines.add(Promises.DEMAND + "send body." + it.getAsString()));
    for (String status : at(operation, "responses").keySet()) {
      lines.add("returns " + status);
      addSchema(
          lines,
          status,
          at(operation, "responses", status, "content", "application/json", "schema"));
    }
    return lines;
  }

  private void addSchema(List<String> lines, String name, JsonObject schema) {
    values(schema, "type").forEach(it -> lines.add(name + ": " + it.getAsString()));
    values(schema, "enum").forEach(it -> lines.add(name + " may be " + it));
    values(schema, "items").forEach(it -> addSchema(lines, name + "[]", at(it)));
    at(schema, "properties")
        .asMap()
        .forEach((field, it) -> addSchema(lines, name + "." + field, at(it)));
  }

  private static List<JsonElement> values(JsonObject node, String key) {
    JsonElement value = node.has(key) ? node.get(key) : new JsonArray();
    return value instanceof JsonArray array ? array.asList() : List.of(value);
  }

  /** Descends by these keys, and follows references. A missing key gives an empty object. */
  private JsonObject at(JsonElement start, String... keys) {
    JsonObject node = start.getAsJsonObject();
    if (node.has("$ref")) {
      node = at(root, node.get("$ref").getAsString().substring(2).split("/", -1));
    }
    for (String key : keys) {
      node = node.has(key) ? at(node.get(key)) : new JsonObject();
    }
    return node;
  }
}
