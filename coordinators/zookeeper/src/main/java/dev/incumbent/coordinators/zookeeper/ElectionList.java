package dev.incumbent.coordinators.zookeeper;

import dev.incumbent.election.ElectionName;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.zookeeper.data.Stat;

/**
 * The sorted names of all elections. ZooKeeper returns them unsorted and all at once, so they are
 * fetched only after an election was created or deleted.
 *
 * <p>Threads: thread-safe; nothing blocks.
 */
final class ElectionList {
  /**
   * A cached listing.
   *
   * @param made the root's {@code czxid}: the transaction that created it
   * @param changed its {@code pzxid}: the transaction that last created or deleted an election
   */
  private record Known(long made, long changed, List<ElectionName> names) {}

  private final String root;
  private volatile Known known = new Known(0, 0, List.of());

  ElectionList(String root) {
    this.root = root;
  }

  /**
   * @param stat the root's current stat; empty if the root does not exist
   */
  CompletableFuture<List<ElectionName>> names(SessionRequests requests, Optional<Stat> stat) {
    Known last = known;
    if (stat.isEmpty()) {
      return CompletableFuture.completedFuture(List.of());
    }
    long made = stat.get().getCzxid();
    long changed = stat.get().getPzxid();
    if (last.made() == made && last.changed() == changed) {
      return CompletableFuture.completedFuture(last.names());
    }
    return requests
        .children(root)
        .thenApply(nodes -> {
          List<ElectionName> names =
              nodes.map(SessionRequests.Children::names).orElse(List.of()).stream()
                  .flatMap(node -> ElectionNodes.decode(node).stream())
                  .sorted()
                  .toList();
          // The names may be newer than the stat. That only causes one extra fetch.
          known = new Known(made, changed, names);
          return names;
        });
  }

  static List<ElectionName> page(List<ElectionName> names, String prefix, String after, int limit) {
    return names.stream()
        .filter(it -> it.value().startsWith(prefix) && it.value().compareTo(after) > 0)
        .limit(limit)
        .toList();
  }
}
