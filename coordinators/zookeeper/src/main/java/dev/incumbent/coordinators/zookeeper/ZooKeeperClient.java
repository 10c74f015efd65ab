package dev.incumbent.coordinators.zookeeper;

import dev.incumbent.threads.internal.Daemon;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.curator.CuratorZookeeperClient;
import org.apache.curator.ensemble.fixed.FixedEnsembleProvider;
import org.apache.curator.utils.ZookeeperFactory;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.common.ZKConfig;

/**
 * The connection to the ensemble: Curator's client, which opens a new session when the old one
 * expires. Nothing is tied to a session, so losing one loses no state.
 *
 * <p>Nothing is sent twice: a request that fails with a lost connection is reported as such.
 *
 * <p>Servers reject a client that has seen newer state than theirs for as long as its session
 * lives. A session that finds no server for a long time is therefore abandoned, so that a new one
 * can connect after an older backup was restored.
 *
 * <p>A server can raise the session timeout to its own minimum, and the library then waits that
 * much longer for a frozen server. Such a session is probed, and abandoned after our own timeout.
 *
 * <p>Threads: thread-safe; nothing blocks, and all threads are daemons.
 */
final class ZooKeeperClient implements AutoCloseable {
  private static final Logger LOG = System.getLogger(ZooKeeperClient.class.getName());

  /** The session timeout, in call timeouts. After 2/3 of it, a silent server is abandoned. */
  private static final int CALLS_A_SESSION = 3;

  /** The servers' default minimum session timeout. Each new session delays grants for a while. */
  private static final long LEAST_SESSION_MILLIS = 4_000;

  private static final long LONGEST_SESSION_MILLIS = 15_000;

  /** Longer than a server restart, because abandoning a session costs a second or two. */
  private static final long LEAST_PATIENCE_MILLIS = 10_000;

  private static final long PROBE_INTERVAL_MILLIS = 1_000;

  /** Limits the only blocking request, which closes a session. */
  private static final int CLOSE_MILLIS = 1_000;

  /** Large enough for the names of all elections. The servers limit request sizes themselves. */
  private static final int MAX_ANSWER_BYTES = 64 << 20;

  private final ZooKeeperAddress address;
  private final int sessionMillis;
  private final long patienceMillis;
  private final CuratorZookeeperClient curator;
  private final Consumer<ZooKeeper> connected;
  private final AtomicBoolean renewing = new AtomicBoolean();
  private volatile boolean closed;
  private volatile Optional<String> login = Optional.empty();
  private volatile long lostNanos = System.nanoTime();
  private volatile Optional<Probe> probe = Optional.empty();

  private record Probe(ZooKeeper session, long sentNanos, CompletableFuture<?> reply) {}

  /**
   * Starts connecting.
   *
   * @param connected called for each new connection, on a thread that must not block
   */
  ZooKeeperClient(ZooKeeperAddress address, Duration call, Consumer<ZooKeeper> connected) {
    this.address = address;
    this.connected = connected;
    long millis = Math.max(LEAST_SESSION_MILLIS, CALLS_A_SESSION * call.toMillis());
    sessionMillis = (int) Math.min(LONGEST_SESSION_MILLIS, millis);
    patienceMillis = Math.max(LEAST_PATIENCE_MILLIS, sessionMillis);
    ZookeeperFactory sessions =
        (servers, timeoutMillis, watcher, _) -> open(servers, timeoutMillis, watcher);
    curator =
        new CuratorZookeeperClient(
            sessions,
            new FixedEnsembleProvider(address.servers()),
            sessionMillis,
            sessionMillis,
            this::noticed,
            (_, _, _) -> false,
            false);
    try {
      curator.start();
    } catch (Exception e) {
      throw new IllegalStateException("cannot start the ZooKeeper client", e);
    }
  }

  private ZooKeeper open(String servers, int timeoutMillis, Watcher watcher) throws Exception {
    ZKClientConfig config = new ZKClientConfig();
    config.setProperty(ZKConfig.JUTE_MAXBUFFER, Integer.toString(MAX_ANSWER_BYTES));
    config.setProperty(ZKClientConfig.ZOOKEEPER_REQUEST_TIMEOUT, Integer.toString(CLOSE_MILLIS));
    if (System.getProperty("java.security.auth.login.config") == null) {
      // Otherwise each connection does a DNS lookup of the server's name for Kerberos.
      config.setProperty(ZKClientConfig.ENABLE_CLIENT_SASL_KEY, "false");
    }
    if (address.encrypted()) {
      config.setProperty(ZKClientConfig.SECURE_CLIENT, "true");
      config.setProperty(
          ZKClientConfig.ZOOKEEPER_CLIENT_CNXN_SOCKET,
          "org.apache.zookeeper.ClientCnxnSocketNetty");
    }
    ZooKeeper session = new ZooKeeper(servers, timeoutMillis, watcher, false, config);
    login = address.login().map(Supplier::get);
    login.ifPresent(it -> session.addAuthInfo("digest", it.getBytes(StandardCharsets.UTF_8)));
    return session;
  }

  private void noticed(WatchedEvent event) {
    if (event.getState() == KeeperState.SyncConnected) {
      try {
        connected.accept(curator.getZooKeeper());
      } catch (Exception e) {
        LOG.log(Level.DEBUG, "the connection was lost again", e);
      }
    } else if (event.getState() == KeeperState.Disconnected) {
      lostNanos = System.nanoTime();
    }
  }

  boolean isConnected() {
    return curator.isConnected();
  }

  /**
   * Returns the current session. A request on it completes in that session or fails.
   *
   * @throws Exception if there is no session
   */
  ZooKeeper session() throws Exception {
    long silentMillis = (System.nanoTime() - lostNanos) / 1_000_000;
    if (!closed
        && (curator.isConnected()
            ? isFrozen(curator.getZooKeeper())
            : silentMillis > patienceMillis)) {
      renew();
    }
    return curator.getZooKeeper();
  }

  /** Sends a probe if one is due, and returns whether the last one is overdue. */
  private boolean isFrozen(ZooKeeper session) {
    if (session.getSessionTimeout() <= sessionMillis) {
      return false;
    }
    Optional<Probe> last = probe.filter(it -> it.session().equals(session));
    long ageMillis =
        last.map(it -> (System.nanoTime() - it.sentNanos()) / 1_000_000).orElse(Long.MAX_VALUE);
    if (last.isPresent() && !last.get().reply().isDone()) {
      return ageMillis > sessionMillis * 2L / 3;
    }
    if (ageMillis > PROBE_INTERVAL_MILLIS) {
      CompletableFuture<?> reply = new SessionRequests(session).acl(address.root());
      probe = Optional.of(new Probe(session, System.nanoTime(), reply));
    }
    return false;
  }

  /**
   * Replaces the session if the password has been rotated. Adding a login to the old session would
   * leave the old password in the ACL of the nodes that name their creator.
   */
  void denied() {
    if (!closed && !address.login().map(Supplier::get).equals(login)) {
      renew();
    }
  }

  /** Replaces the session on a separate thread, because closing the old one can be slow. */
  private void renew() {
    if (renewing.compareAndSet(false, true)) {
      Daemon.start(
          "incumbent-zookeeper-session",
          () -> {
            try {
              curator.reset();
            } catch (Exception e) {
              LOG.log(Level.DEBUG, "could not open a new session; retrying", e);
            } finally {
              lostNanos = System.nanoTime();
              renewing.set(false);
              if (closed) {
                curator.close();
              }
            }
          });
    }
  }

  /** Idempotent. The session is closed in the background, or expires. */
  @Override
  public void close() {
    if (!closed) {
      closed = true;
      Daemon.startOrRun("incumbent-zookeeper-close", curator::close);
    }
  }
}
