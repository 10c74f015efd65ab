package dev.incumbent.output;

import com.google.gson.JsonObject;
import dev.incumbent.codec.Bytes;
import dev.incumbent.election.ElectionView;
import dev.incumbent.periodic.JobRecord;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;

/** The JSON form of a leader, and of the bytes that a candidate publishes. */
public final class CandidateJson {
  private CandidateJson() {}

  /** The leader, as the agent and {@code run --http} report it. */
  public static JsonObject leader(ElectionView.Holder holder) {
    JsonObject object = new JsonObject();
    object.addProperty("candidate", holder.candidate().value());
    object.addProperty("token", holder.token().value());
    addMetadata(object, holder.metadata());
    return object;
  }

  /** A job's record is not the candidate's own metadata, and has fields of its own. */
  public static void addMetadata(JsonObject object, Bytes metadata) {
    addBytes(
        object, "metadata", JobRecord.strip(metadata.toUtf8()).isEmpty() ? Bytes.EMPTY : metadata);
  }

  /** Adds the bytes as text if they are UTF-8, or else as base64 with the suffix {@code Base64}. */
  public static void addBytes(JsonObject object, String name, Bytes bytes) {
    try {
      object.addProperty(
          name,
          StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes.toArray())).toString());
    } catch (CharacterCodingException _) {
      object.addProperty(name + "Base64", Base64.getEncoder().encodeToString(bytes.toArray()));
    }
  }
}
