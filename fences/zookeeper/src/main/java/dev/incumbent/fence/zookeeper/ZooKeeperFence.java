package dev.incumbent.fence.zookeeper;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.incumbent.coordinators.zookeeper.InheritedAcl;
import dev.incumbent.coordinators.zookeeper.ZooKeeperSessions;
import dev.incumbent.election.Leadership;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.UnavailableException;
import dev.incumbent.fencing.CompareAndSetFence;
import dev.incumbent.fencing.FenceState;
import dev.incumbent.fencing.WriterIdentity;
import dev.incumbent.threads.internal.WriteDeadline;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Function;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.OpResult;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.common.PathUtils;
import org.apache.zookeeper.data.ACL;

/**
 * A fence for ZooKeeper transactions. A leader writes with {@link #multi(Leadership, List)},
 * whichever coordinator holds its election.
 *
 * <pre>
 * PATH                    the record: token, grant, cluster id and election
 * PATH/TOKEN-GRANT-HASH   the marker, which is empty; HASH covers the whole record
 * </pre>
 *
 * <p>Guarantees: <a href="{@docRoot}/guarantees.html#S-3">S-3 and S-4</a>. A write checks that its
 * marker exists, and a claim replaces the marker, each in one transaction. Node versions are not
 * used, because they restart when a node is deleted and created again. No write is sent twice.
 *
 * <p>Not guaranteed: fencing of writes that bypass this class, or across a restore of ZooKeeper.
 *
 * <p>Thread-safe. Methods block, so do not call them from a watcher or a ZooKeeper callback.
 *
 * <p>The fence does not protect reads. ZooKeeper deletes an ephemeral znode when its session ends,
 * regardless of the current leader. A failover keeps the fence, unless the servers run with {@code
 * forceSync=no}.
 */
public final class ZooKeeperFence extends CompareAndSetFence {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);
  private static final int HASH_BYTES = 16;

  private final FenceRequests requests;
  private final String path;

  /** The caller's ACL. Without one, each node copies its parent's. */
  private final Optional<List<ACL>> acl;

  private final boolean hasUser;
  private final Runnable closer;

  private ZooKeeperFence(
      Callable<ZooKeeper> sessions, String path, String name, Optional<List<ACL>> acl) {
    super(name, path, TIMEOUT);
    PathUtils.validatePath(path);
    if (path.equals("/")) {
      throw new IllegalArgumentException("the root node cannot be a fence: use a path below it");
    }
    this.requests = new FenceRequests(sessions, () -> {}, path);
    this.path = path;
    // ZooKeeper calls contains(null), which List.of rejects.
    this.acl = acl.map(ArrayList::new);
    this.hasUser = false;
    this.closer = () -> {};
  }

  ZooKeeperFence(ZooKeeperSessions sessions, Duration timeout) {
    super(defaultName(sessions.path()), sessions.label(), timeout);
    this.requests = new FenceRequests(sessions::current, sessions::denied, sessions.label());
    this.path = sessions.path();
    this.acl = Optional.empty();
    this.hasUser = sessions.hasUser();
    this.closer = sessions::close;
  }

  /**
   * Returns the fence at {@code path}, without contacting ZooKeeper. Its name is {@code zookeeper:}
   * followed by the path. Its node gets its parent's ACL when it is created, and again at each
   * claim if the session has the permission {@code a}.
   *
   * @param sessions returns the application's current handle, which the fence never closes. With
   *     Curator, pass {@code curator.getZookeeperClient()::getZooKeeper}
   * @throws IllegalArgumentException if the path is invalid
   */
  public static ZooKeeperFence of(Callable<ZooKeeper> sessions, String path) {
    return new ZooKeeperFence(sessions, path, defaultName(path), Optional.empty());
  }

  /**
   * Returns the fence at {@code path}, without contacting ZooKeeper.
   *
   * @param name the fence's name within its election, which all candidates must agree on
   * @param acl the ACL with which {@link #create} creates the node and its missing parents
   */
  public static ZooKeeperFence of(
      Callable<ZooKeeper> sessions, String path, String name, List<ACL> acl) {
    return new ZooKeeperFence(sessions, path, name, Optional.of(acl));
  }

  private static String defaultName(String path) {
    return "zookeeper:" + path;
  }

  /**
   * Applies all operations or none, in one transaction with the token check. The leadership is not
   * released until this returns (S-5). It waits for up to 5 s, but only while the lease is valid.
   *
   * @return one result per operation
   * @throws KeeperException if one of the operations failed, such as a version check; nothing was
   *     written, and the token was current. The exception has that operation's path
   * @throws dev.incumbent.error.StaleTokenException if another grant has claimed the fence; nothing
   *     was written
   * @throws dev.incumbent.error.LeadershipLostException if the leadership has ended or was asked to
   *     stop, or the fence is below its token; nothing was written
   * @throws dev.incumbent.error.RejectedException if the fence is missing or belongs to another
   *     token space, or the request exceeds the client's {@code jute.maxbuffer}; nothing was
   *     written
   * @throws UnavailableException if ZooKeeper was unreachable; nothing was written
   * @throws dev.incumbent.error.OutcomeUnknownException if the reply did not arrive, or the thread
   *     was interrupted; the transaction is applied at most once, and not after the next claim
   * @throws IllegalArgumentException if an operation is a read
   */
  public List<OpResult> multi(Leadership leadership, List<Op> operations) throws KeeperException {
    return results(
        whileLeading(leadership, () -> send(WriterIdentity.of(leadership), operations)),
        operations);
  }

  /**
   * Like {@link #multi(Leadership, List)}, for a writer whose leadership is held elsewhere, or
   * {@linkplain WriterIdentity#of(Leadership) was asked to stop}.
   */
  public List<OpResult> multi(WriterIdentity writer, List<Op> operations) throws KeeperException {
    return results(send(writer, operations), operations);
  }

  private FenceRequests.MultiReply send(WriterIdentity writer, List<Op> operations) {
    var _ = writer.requireMillisLeft("nothing was written");
    List<Op> all = new ArrayList<>();
    all.add(Op.check(marker(claimedBy(writer)), -1));
    all.addAll(operations);
    FenceRequests.MultiReply reply =
        requests.multi(all, new WriteDeadline(timeout(), writer.remaining()));
    if (reply.failedAt() != 0) {
      return reply;
    }
    if (reply.code() != Code.NONODE) {
      throw requests.notApplied(reply.code());
    }
    try {
      throw rejection(findState(), writer);
    } catch (UnavailableException e) {
      String problem =
          "rejected token " + writer.token() + ". Stop the work (" + e.getMessage() + ")";
      throw writer.rejected(failure(FailureCode.LEADERSHIP_LOST, problem).failure());
    }
  }

  private static List<OpResult> results(FenceRequests.MultiReply reply, List<Op> operations)
      throws KeeperException {
    if (reply.code() != Code.OK) {
      throw KeeperException.create(reply.code(), operations.get(reply.failedAt() - 1).getPath());
    }
    return List.copyOf(reply.results().subList(1, reply.results().size()));
  }

  @Override
  protected Optional<FenceState> read(Duration atMost) {
    return requests
        .read(path, atMost)
        .map(node -> {
          FenceState state =
              decode(node.text(), Optional.of(Instant.ofEpochMilli(node.stat().getMtime())));
          if (node.stat().getNumChildren() == 0) {
            throw failure(
                FailureCode.REJECTED,
                "has lost its child node. Stop all candidates, delete the fence's node, and create the fence again");
          }
          return state;
        });
  }

  @Override
  protected boolean compareAndSet(Optional<FenceState> expected, FenceState next, Duration atMost) {
    byte[] record = encode(next).getBytes(UTF_8);
    // The ACL of the fence's node decides who can replace the marker.
    Op mark =
        Op.create(marker(next), new byte[0], ZooDefs.Ids.READ_ACL_UNSAFE, CreateMode.PERSISTENT);
    if (expected.isPresent()) {
      Op unmark = Op.delete(marker(expected.get()), -1);
      if (acl.isEmpty()) {
        requests.updateAcl(path, hasUser);
      }
      return isApplied(send(List.of(unmark, mark, Op.setData(path, record, -1)), atMost));
    }
    createParents(atMost);
    return createNode(path, record, List.of(mark), atMost);
  }

  /** Starts with the nearest parent, because the user may have no permission further up. */
  private void createParents(Duration atMost) {
    List<String> missing = new ArrayList<>();
    for (int end = path.lastIndexOf('/'); end > 0; end = path.lastIndexOf('/', end - 1)) {
      if (requests.read(path.substring(0, end), atMost).isPresent()) {
        break;
      }
      missing.add(0, path.substring(0, end));
    }
    for (String parent : missing) {
      var _ = createNode(parent, new byte[0], List.of(), atMost);
    }
  }

  private boolean createNode(String node, byte[] data, List<Op> children, Duration atMost) {
    Function<List<ACL>, Code> create =
        entries -> {
          List<Op> all = new ArrayList<>(children);
          all.add(0, Op.create(node, data, entries, CreateMode.PERSISTENT));
          return send(all, atMost);
        };
    if (acl.isPresent()) {
      return isApplied(create.apply(acl.get()));
    }
    InheritedAcl inherited = requests.inherit(node, hasUser, atMost);
    Code code = create.apply(inherited.entries());
    return isApplied(code == Code.INVALIDACL ? create.apply(inherited.withoutCreator()) : code);
  }

  private Code send(List<Op> operations, Duration atMost) {
    return requests.multi(operations, WriteDeadline.after(atMost)).code();
  }

  private boolean isApplied(Code code) {
    if (code != Code.OK && code != Code.NONODE && code != Code.NODEEXISTS) {
      throw requests.notApplied(code);
    }
    return code == Code.OK;
  }

  private String marker(FenceState state) {
    try {
      byte[] hash = MessageDigest.getInstance("SHA-256").digest(encode(state).getBytes(UTF_8));
      return path
          + "/"
          + state.token()
          + "-"
          + state.grant()
          + "-"
          + HexFormat.of().formatHex(hash, 0, HASH_BYTES);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every JVM has SHA-256", e);
    }
  }

  /** Closes the connection if the fence was opened by URI. */
  @Override
  public void close() {
    closer.run();
  }
}
