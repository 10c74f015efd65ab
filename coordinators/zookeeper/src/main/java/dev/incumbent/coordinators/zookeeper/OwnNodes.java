package dev.incumbent.coordinators.zookeeper;

import dev.incumbent.codec.Bytes;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Tells an election's node that Incumbent created from another application's node of that name.
 * Ours holds {@link #MARK}. Earlier versions left it empty: such a node counts as ours only if this
 * process has read a record in it.
 *
 * <p>Bound: the {@value #MAX} nodes that were read last. Threads: thread-safe.
 */
final class OwnNodes {
  /** The data of an election's node. */
  static final Bytes MARK = Bytes.utf8("incumbent election");

  private static final int MAX = 20_000;

  /** By path, the transaction that created the node. */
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
