package dev.incumbent.coordinators.zookeeper;

import static org.apache.zookeeper.ZooDefs.Ids.ANYONE_ID_UNSAFE;
import static org.apache.zookeeper.ZooDefs.Ids.CREATOR_ALL_ACL;
import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.ZooDefs.Perms;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.jetbrains.annotations.ApiStatus;

/**
 * The ACL that a node copies from another, because ZooKeeper checks no ancestor's. It is public
 * only for the fence, and is not an API for applications.
 *
 * <p>Two kinds of entries are left out: digests that the server has masked, as it does for a
 * session without {@code a}, and {@code world:anyone} if the node is private. The creator is added
 * if an entry was left out, or if one that may be its own lacks part of {@code cdrw}.
 *
 * <p>Threads: immutable; nothing blocks.
 */
@ApiStatus.Internal
public final class InheritedAcl {
  private static final int CDRW = Perms.ALL & ~Perms.ADMIN;

  private final List<ACL> source;
  private final boolean isMissing;
  private final boolean isPrivate;
  private final List<ACL> copied;

  private InheritedAcl(Optional<List<ACL>> found, boolean isPrivate) {
    this.source = found.orElse(List.of());
    this.isMissing = found.isEmpty();
    this.isPrivate = isPrivate;
    this.copied =
        source.stream().filter(it -> !isMasked(it) && !(isPrivate && isWorld(it))).toList();
  }

  /**
   * Reads the current ACL of a node. If it is missing or unreadable, nothing is copied.
   *
   * @param isPrivate whether the URI has a user
   */
  public static CompletableFuture<InheritedAcl> of(
      ZooKeeper session, String node, boolean isPrivate) {
    return new SessionRequests(session).acl(node).thenApply(it -> new InheritedAcl(it, isPrivate));
  }

  /** Returns the path of a node's parent. */
  public static String parent(String node) {
    return node.substring(0, Math.max(1, node.lastIndexOf('/')));
  }

  private static boolean isMasked(ACL entry) {
    return entry.getId().getScheme().equals("digest") && entry.getId().getId().endsWith(":x");
  }

  private static boolean isWorld(ACL entry) {
    return entry.getId().equals(ANYONE_ID_UNSAFE);
  }

  private static boolean grants(ACL entry, int permissions) {
    return (entry.getPerms() & permissions) == permissions;
  }

  /** Returns the ACL for a new node. The list is mutable, as ZooKeeper calls contains(null). */
  public List<ACL> entries() {
    return entries(copied.stream().filter(it -> grants(it, Perms.CREATE)).toList());
  }

  /**
   * @param own the entries of which one applies to the session
   */
  private List<ACL> entries(List<ACL> own) {
    List<ACL> entries = new ArrayList<>(copied);
    if (copied.size() < source.size()
        || own.isEmpty()
        || !own.stream().allMatch(it -> grants(it, CDRW))) {
      entries.addAll(CREATOR_ALL_ACL);
    }
    return entries;
  }

  /**
   * Returns the ACL to use after {@code INVALIDACL}, with which ZooKeeper rejects the creator of a
   * session that has not logged in. A client cannot find that out beforehand on 3.6.
   */
  public List<ACL> withoutCreator() {
    List<ACL> entries = new ArrayList<>();
    for (ACL it : copied.isEmpty() && !isPrivate ? OPEN_ACL_UNSAFE : copied) {
      entries.add(grants(it, Perms.CREATE) ? new ACL(it.getPerms() | CDRW, it.getId()) : it);
    }
    return entries;
  }

  CompletableFuture<Code> write(Function<List<ACL>, CompletableFuture<Code>> request) {
    if (isMissing) {
      return CompletableFuture.completedFuture(Code.NONODE);
    }
    return request
        .apply(entries())
        .thenCompose(code ->
            code == Code.INVALIDACL
                ? request.apply(withoutCreator())
                : CompletableFuture.completedFuture(code));
  }

  List<ACL> source() {
    return source;
  }

  /**
   * Gives an existing node this ACL, if the session may. It never gives {@code world:anyone} more
   * than it has, and a node keeps its ACL if there is nothing to copy. Unlike a creator, the
   * session may have only read the source, so a session without a login never risks its own access.
   */
  public CompletableFuture<?> update(ZooKeeper session, String node) {
    SessionRequests requests = new SessionRequests(session);
    return requests
        .acl(node)
        .thenCompose(found ->
            found
                .filter(it -> !it.isEmpty())
                .flatMap(this::findReplacement)
                .map(acl -> requests.setAcl(node, acl))
                .orElseGet(() -> CompletableFuture.completedFuture(Code.OK)));
  }

  private Optional<List<ACL>> findReplacement(List<ACL> found) {
    InheritedAcl next =
        worldAccess(found) == 0 ? new InheritedAcl(Optional.of(source), true) : this;
    if (next.copied.isEmpty() || (worldAccess(next.copied) & ~worldAccess(found)) != 0) {
      return Optional.empty();
    }
    List<ACL> entries = next.entries(next.copied);
    if (entries.containsAll(CREATOR_ALL_ACL)) {
      // The source may not name this user, and so may not name the other candidates either.
      List<String> named = source.stream().map(InheritedAcl::user).toList();
      found.stream().filter(it -> !isWorld(it) && !named.contains(user(it))).forEach(entries::add);
    }
    Set<ACL> besidesCreator = new HashSet<>(entries);
    CREATOR_ALL_ACL.forEach(besidesCreator::remove);
    return besidesCreator.equals(Set.copyOf(found)) ? Optional.empty() : Optional.of(entries);
  }

  private static int worldAccess(List<ACL> acl) {
    return acl.stream()
        .filter(InheritedAcl::isWorld)
        .mapToInt(ACL::getPerms)
        .reduce(0, (a, b) -> a | b);
  }

  /** Without a digest's hash, which a rotation changes. */
  private static String user(ACL entry) {
    String scheme = entry.getId().getScheme();
    String id = entry.getId().getId();
    return scheme + ":" + (scheme.equals("digest") ? id.split(":", 2)[0] : id);
  }
}
