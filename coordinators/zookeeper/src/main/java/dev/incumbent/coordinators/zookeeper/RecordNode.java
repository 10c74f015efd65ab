package dev.incumbent.coordinators.zookeeper;

import dev.incumbent.codec.Bytes;
import dev.incumbent.store.StoredRecord;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * The encoding of a record in a node. The node's name is the version, and its data is a readable
 * line, {@code TOKEN HOLDER}, followed by the body.
 */
final class RecordNode {
  private RecordNode() {}

  static byte[] encode(StoredRecord record) {
    byte[] line = (record.token() + " " + record.holder() + "\n").getBytes(StandardCharsets.UTF_8);
    byte[] body = record.body().toArray();
    byte[] data = Arrays.copyOf(line, line.length + body.length);
    System.arraycopy(body, 0, data, line.length, body.length);
    return data;
  }

  /**
   * Decodes a record node.
   *
   * @throws IllegalArgumentException if the node does not contain a record
   */
  static StoredRecord decode(String name, Bytes kept) {
    byte[] data = kept.toArray();
    int end = 0;
    while (end < data.length && data[end] != '\n') {
      end++;
    }
    String[] line = new String(data, 0, end, StandardCharsets.UTF_8).split(" ", 2);
    if (end == data.length || line.length < 2) {
      throw new IllegalArgumentException("node '" + name + "' does not contain a record");
    }
    return new StoredRecord(
        Long.parseLong(name),
        Long.parseLong(line[0]),
        line[1],
        Bytes.copyOf(Arrays.copyOfRange(data, end + 1, data.length)));
  }
}
