package dev.incumbent.coordinators.etcd;

import dev.incumbent.codec.Bytes;
import dev.incumbent.election.ElectionName;
import dev.incumbent.store.StoredRecord;
import dev.incumbent.store.internal.ListedNames;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Optional;

/**
 * The keys and values of the elections under a prefix.
 *
 * <pre>
 * PREFIX/cluster         ID ELECTION               the cluster id, and the election written last
 * PREFIX/election:NAME   VERSION TOKEN HOLDER\n    followed by the state, in the protocol's format
 * </pre>
 *
 * <p>Names appear in keys unchanged, so keys are distinct and sorted by their UTF-8.
 *
 * <p>A write is conditional on the first word of a value. etcd compares only whole values, but can
 * order them: a value starts with {@code X} and a space if it lies between {@code X} and {@code
 * X!}, because no other character below {@code !} occurs there.
 */
final class EtcdLayout {
  private static final String ELECTION = "/election:";

  private final ByteSequence cluster;
  private final String elections;

  EtcdLayout(String prefix) {
    this.cluster = bytes(prefix + "/cluster");
    this.elections = prefix + ELECTION;
  }

  /** The key that every write changes. */
  ByteSequence cluster() {
    return cluster;
  }

  ByteSequence election(ElectionName election) {
    return bytes(elections + election);
  }

  /** Returns the start of the key range for names with {@code prefix} after {@code after}. */
  ByteSequence first(String prefix, String after) {
    boolean begins = after.isEmpty() || compare(after, prefix) < 0;
    return bytes(elections + (begins ? prefix : after + "\0"));
  }

  /** Returns the end of the key range for names with this prefix. UTF-8 never contains 0xff. */
  ByteSequence end(String prefix) {
    return bytes(elections + prefix).concat(ByteSequence.from(new byte[] {(byte) 0xff}));
  }

  private static int compare(String one, String other) {
    return Arrays.compareUnsigned(
        one.getBytes(StandardCharsets.UTF_8), other.getBytes(StandardCharsets.UTF_8));
  }

  /** Returns the key without the common prefix of all elections. */
  String text(ByteSequence key) {
    return utf8(key).substring(elections.length());
  }

  /** The election of a key; empty if Incumbent did not create the key. */
  Optional<ElectionName> name(ByteSequence key) {
    return ListedNames.parse(text(key));
  }

  static ByteSequence clusterValue(String id, String election) {
    return bytes(id + " " + election);
  }

  static String id(ByteSequence clusterValue) {
    return utf8(clusterValue).split(" ", 2)[0];
  }

  /** The most recently written election; empty if there has been no write. */
  static Optional<ElectionName> written(ByteSequence clusterValue) {
    String[] parts = utf8(clusterValue).split(" ", 2);
    return parts.length < 2 ? Optional.empty() : ListedNames.parse(parts[1]);
  }

  static ByteSequence recordValue(StoredRecord record) {
    String holder = record.holder().replace('\n', ' ');
    return bytes(record.version() + " " + record.token() + " " + holder + "\n")
        .concat(ByteSequence.from(record.body().toArray()));
  }

  /**
   * Parses a record's value.
   *
   * @throws IllegalArgumentException if it is not an election record
   */
  static StoredRecord record(ByteSequence value) {
    byte[] all = value.getBytes();
    int end = 0;
    while (end < all.length && all[end] != '\n') {
      end++;
    }
    String[] line = new String(all, 0, end, StandardCharsets.UTF_8).split(" ", 3);
    if (end == all.length || line.length < 3) {
      throw new IllegalArgumentException("its first line is not VERSION TOKEN HOLDER");
    }
    byte[] body = Arrays.copyOfRange(all, end + 1, all.length);
    return new StoredRecord(
        Long.parseLong(line[0]), Long.parseLong(line[1]), line[2], Bytes.copyOf(body));
  }

  /** Returns the conditions under which the key's value starts with {@code word}. */
  static Cmp[] begins(ByteSequence key, String word) {
    return new Cmp[] {
      new Cmp(key, Cmp.Op.GREATER, CmpTarget.value(bytes(word))),
      new Cmp(key, Cmp.Op.LESS, CmpTarget.value(bytes(word + "!")))
    };
  }

  /** Returns the condition under which the key does not exist. */
  static Cmp absent(ByteSequence key) {
    return new Cmp(key, Cmp.Op.EQUAL, CmpTarget.createRevision(0));
  }

  private static ByteSequence bytes(String text) {
    return ByteSequence.from(text, StandardCharsets.UTF_8);
  }

  private static String utf8(ByteSequence bytes) {
    return bytes.toString(StandardCharsets.UTF_8);
  }
}
