package dev.incumbent.coordinators.zookeeper;

import dev.incumbent.codec.Bytes;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Distinguishes an election node that Incumbent created from another application's node with that
 * name. Incumbent's nodes contain {@link #MARK}. Old ones are empty and must stay usable, so an
 * empty node counts only if this process has read a record under it.
 *
 * <p>Bound: the {@value #MAX} most recently read nodes. Threads: thread-safe.
 */
final class OwnNodes {
  /** The data of an election's node. */
  static final Bytes MARK = Bytes.utf8("incumbent election");

  private static final int MAX = 20_000;

  /** Maps each node's path to its {@code czxid}, the transaction that created it. */
  private final Map<String, Long> withRecord = new LinkedHashMap<>();

  synchronized void sawRecordIn(String path, long createdZxid) {
    withRecord.remove(path);
    withRecord.put(path, createdZxid);
    if (withRecord.size() > MAX) {
      withRecord.remove(withRecord.keySet().iterator().next());
    }
  }

  synchronized boolean contains(String path, SessionRequests.Znode node) {
    return node.data().equals(MARK)
        || (node.data().length() == 0
            && Long.valueOf(node.stat().getCzxid()).equals(withRecord.get(path)));
  }
}
