package dev.incumbent.coordinators.consul;

import com.google.gson.JsonElement;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import dev.incumbent.coordinators.consul.ConsulAgent.Reply;
import dev.incumbent.election.ElectionName;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Maps election names to keys. Letters, digits, {@code -} and {@code _} are kept, and any other
 * UTF-8 byte is escaped as in {@code ,2F}. Newer Consul versions reject other characters, and keys
 * that end in a file extension.
 */
final class ElectionKeys {
  private static final Pattern KEY = Pattern.compile("([A-Za-z0-9_-]|,[0-9A-F]{2})+");

  private final String folder;

  /**
   * Creates the mapping.
   *
   * @param folder the prefix of all keys, with a trailing slash
   */
  ElectionKeys(String folder) {
    this.folder = folder;
  }

  /** Returns the key prefix of the elections whose names start with {@code prefix}. */
  String beginning(String prefix) {
    StringBuilder key = new StringBuilder(folder);
    for (byte one : prefix.getBytes(StandardCharsets.UTF_8)) {
      if (isPlain(one)) {
        key.append((char) one);
      } else {
        key.append(String.format(",%02X", one));
      }
    }
    return key.toString();
  }

  String of(ElectionName election) {
    return beginning(election.value());
  }

  /** Returns the common prefix of all keys. */
  String folder() {
    return folder;
  }

  /** Lists the elections with this name prefix, unordered, using a consistent read. */
  List<ElectionName> list(ConsulAgent agent, String prefix, CallDeadline limit) {
    Reply reply = agent.read(beginning(prefix), ConsulAgent.CONSISTENT + "&keys", limit);
    try {
      return elections(reply);
    } catch (IllegalArgumentException e) {
      throw agent.unavailable("the elections cannot be listed: " + e.getMessage());
    }
  }

  /**
   * Returns the elections in a key listing, unordered.
   *
   * @throws IllegalArgumentException if the response is not a list of keys
   */
  List<ElectionName> elections(Reply reply) {
    List<ElectionName> names = new ArrayList<>();
    if (reply.isMissing()) {
      return names;
    }
    try {
      for (JsonElement key : JsonParser.parseString(reply.body()).getAsJsonArray()) {
        election(key.getAsString()).ifPresent(names::add);
      }
      return names;
    } catch (JsonParseException | IllegalStateException | UnsupportedOperationException e) {
      throw new IllegalArgumentException("the response is not a list of keys", e);
    }
  }

  /** The election of a key; empty if Incumbent did not create the key. */
  private Optional<ElectionName> election(String key) {
    String name = key.startsWith(folder) ? key.substring(folder.length()) : "";
    if (!KEY.matcher(name).matches()) {
      return Optional.empty();
    }
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    for (int at = 0; at < name.length(); at++) {
      if (name.charAt(at) == ',') {
        bytes.write(Integer.parseInt(name.substring(at + 1, at + 3), 16));
        at += 2;
      } else {
        bytes.write(name.charAt(at));
      }
    }
    try {
      ElectionName election = new ElectionName(bytes.toString(StandardCharsets.UTF_8));
      return Optional.of(election).filter(it -> of(it).equals(key));
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  private static boolean isPlain(byte one) {
    return (one >= 'a' && one <= 'z')
        || (one >= 'A' && one <= 'Z')
        || (one >= '0' && one <= '9')
        || one == '-'
        || one == '_';
  }
}
