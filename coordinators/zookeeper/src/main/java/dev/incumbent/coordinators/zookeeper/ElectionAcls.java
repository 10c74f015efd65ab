package dev.incumbent.coordinators.zookeeper;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.KeeperException.NoAuthException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.data.ACL;

/**
 * Gives the nodes of elections the root's current ACL. No watch reports a change of an ACL, so each
 * write reads it first. Existing nodes are updated in the background: an election after this
 * process's first write to it, and all of them, one at a time, after the root's ACL has changed.
 *
 * <p>Bound: the names of {@value #MAX} elections. Threads: thread-safe; nothing blocks.
 */
final class ElectionAcls {
  private static final int MAX = 20_000;

  private final ZooKeeperAddress address;
  private final OwnNodes own;
  private final Set<String> checked = ConcurrentHashMap.newKeySet();

  /** The root's ACL at the last successful write; empty before the first. */
  private final AtomicReference<List<ACL>> last = new AtomicReference<>(List.of());

  ElectionAcls(ZooKeeperAddress address, OwnNodes own) {
    this.address = address;
    this.own = own;
  }

  /** Runs a transaction that creates nodes of an election, with the ACL that they must have. */
  CompletableFuture<Code> write(
      SessionRequests requests, String election, Function<List<ACL>, List<Op>> operations) {
    return current(requests)
        .thenCompose(acl ->
            acl.write(entries -> requests.all(operations.apply(entries)))
                .thenApply(code -> {
                  if (code == Code.OK) {
                    written(requests, election, acl.source());
                  }
                  return code;
                }));
  }

  private CompletableFuture<InheritedAcl> current(SessionRequests requests) {
    return InheritedAcl.of(requests.session(), address.root(), address.login().isPresent());
  }

  private void written(SessionRequests requests, String election, List<ACL> root) {
    List<ACL> before = last.getAndSet(root);
    if (root.equals(ZooDefs.Ids.OPEN_ACL_UNSAFE)) {
      return;
    }
    if (checked.size() >= MAX) {
      checked.clear();
    }
    // After a lost connection, the next write starts again.
    if (!before.isEmpty() && !before.equals(root)) {
      var _ = updateAll(requests).exceptionally(_ -> last.compareAndSet(root, before));
    } else if (checked.add(election)) {
      var _ = update(requests, election).exceptionally(_ -> checked.remove(election));
    }
  }

  private CompletableFuture<Boolean> updateAll(SessionRequests requests) {
    return forEachChild(requests, address.root(), election -> update(requests, election));
  }

  /** Leaves another application's node alone. */
  private CompletableFuture<Boolean> update(SessionRequests requests, String election) {
    return requests
        .node(election)
        .thenCompose(node ->
            node.filter(it -> own.contains(election, it)).isEmpty()
                ? CompletableFuture.completedFuture(true)
                : copyTo(requests, election)
                    .thenCompose(_ -> forEachChild(requests, election, it -> copyTo(requests, it))))
        .exceptionallyCompose(e ->
            e.getCause() instanceof NoAuthException
                ? CompletableFuture.completedFuture(true)
                : CompletableFuture.failedFuture(e));
  }

  /** Reads the root again, so that a slow update does not undo a later change. */
  private CompletableFuture<Boolean> copyTo(SessionRequests requests, String node) {
    return current(requests)
        .thenCompose(acl -> acl.update(requests.session(), node))
        .thenApply(_ -> true);
  }

  private static CompletableFuture<Boolean> forEachChild(
      SessionRequests requests, String parent, Function<String, CompletableFuture<Boolean>> step) {
    return requests
        .children(parent)
        .thenCompose(found -> {
          CompletableFuture<Boolean> all = CompletableFuture.completedFuture(true);
          for (String child : found.map(SessionRequests.Children::names).orElse(List.of())) {
            all = all.thenCompose(_ -> step.apply(parent + "/" + child));
          }
          return all;
        });
  }
}
