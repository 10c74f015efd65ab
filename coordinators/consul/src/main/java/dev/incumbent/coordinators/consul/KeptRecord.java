package dev.incumbent.coordinators.consul;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import dev.incumbent.codec.Bytes;
import dev.incumbent.store.StoredRecord;
import java.nio.charset.StandardCharsets;
import java.util.Base64;

/**
 * An election's record as stored under its key, in JSON for readability.
 *
 * @param cluster the cluster id
 * @param write a random id that distinguishes this write from all others
 * @param modifyIndex Consul's revision of the key
 */
record KeptRecord(String cluster, String write, StoredRecord stored, long modifyIndex) {
  /** Consul's size limit for a value. */
  private static final int MAX_VALUE_BYTES = 512 * 1_024;

  /** Space reserved for all fields except the body, assuming the longest names, escaped. */
  private static final int FRAME_BYTES = 4 * 1_024;

  /** Base64 encodes three bytes as four. */
  static final int MAX_BODY_BYTES = (MAX_VALUE_BYTES - FRAME_BYTES) / 4 * 3;

  static String valueOf(String cluster, String write, StoredRecord stored) {
    JsonObject value = new JsonObject();
    value.addProperty("cluster", cluster);
    value.addProperty("token", stored.token());
    value.addProperty("holder", stored.holder());
    // A string, because many JSON parsers round 64-bit numbers.
    value.addProperty("version", Long.toString(stored.version()));
    value.addProperty("write", write);
    value.addProperty("body", Base64.getEncoder().encodeToString(stored.body().toArray()));
    return value.toString();
  }

  /**
   * Parses Consul's response for one key.
   *
   * @throws IllegalArgumentException if the value is not an election record
   */
  static KeptRecord of(String answer) {
    try {
      JsonObject entry = JsonParser.parseString(answer).getAsJsonArray().get(0).getAsJsonObject();
      byte[] text = bytes(field(entry, "Value"));
      JsonObject value =
          JsonParser.parseString(new String(text, StandardCharsets.UTF_8)).getAsJsonObject();
      long version = Long.parseLong(field(value, "version").getAsString());
      if (version == 0) {
        throw new IllegalArgumentException("its version is 0");
      }
      return new KeptRecord(
          field(value, "cluster").getAsString(),
          field(value, "write").getAsString(),
          new StoredRecord(
              version,
              field(value, "token").getAsLong(),
              field(value, "holder").getAsString(),
              Bytes.copyOf(bytes(field(value, "body")))),
          field(entry, "ModifyIndex").getAsLong());
    } catch (JsonParseException | IllegalStateException | UnsupportedOperationException e) {
      throw new IllegalArgumentException("it is not a JSON object", e);
    }
  }

  private static byte[] bytes(JsonElement base64) {
    return Base64.getDecoder().decode(base64.getAsString());
  }

  private static JsonElement field(JsonObject object, String name) {
    JsonElement value = object.get(name);
    if (value == null) {
      throw new IllegalArgumentException("it has no field '" + name + "'");
    }
    return value;
  }
}
