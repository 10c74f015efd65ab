package dev.incumbent.coordinators.zookeeper;

import dev.incumbent.threads.internal.Daemon;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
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
 * <p>Threads: thread-safe; nothing blocks, and all threads are daemons.
 */
final class ZooKeeperClient implements AutoCloseable {
  private static final Logger LOG = System.getLogger(ZooKeeperClient.class.getName());

  /** A server that is silent for two thirds of it is left for another one. */
  private static final int CALLS_A_SESSION = 3;

  /** What servers grant at least by default; after each new session grants wait for a while. */
  private static final long LEAST_SESSION_MILLIS = 4_000;

  private static final long LONGEST_SESSION_MILLIS = 15_000;

  /** Longer than servers take to restart: to give a session up costs a second or two. */
  private static final long LEAST_PATIENCE_MILLIS = 10_000;

  /** Of an answer, as the names of all elections are; the servers bound requests by themselves. */
  private static final int MAX_ANSWER_BYTES = 64 << 20;

  private final ZooKeeperAddress address;
  private final long patienceMillis;
  private final CuratorZookeeperClient curator;
  private final Consumer<ZooKeeper> connected;
  private final AtomicBoolean renewing = new AtomicBoolean();
  private volatile boolean closed;
  private volatile Optional<String> login = Optional.empty();
  private volatile long lostNanos = System.nanoTime();

  /**
   * Begins to connect.
   *
   * @param connected told of each new connection, on a thread that must not block
   */
  ZooKeeperClient(ZooKeeperAddress address, Duration call, Consumer<ZooKeeper> connected) {
    this.address = address;
    this.connected = connected;
    long millis = Math.max(LEAST_SESSION_MILLIS, CALLS_A_SESSION * call.toMillis());
    int sessionMillis = (int) Math.min(LONGEST_SESSION_MILLIS, millis);
    patienceMillis = Math.max(LEAST_PATIENCE_MILLIS, sessionMillis);
    ZookeeperFactory sessions =
        (servers, timeoutMillis, watcher, canBeReadOnly) -> open(servers, timeoutMillis, watcher);
    curator =
        new CuratorZookeeperClient(
            sessions,
            new FixedEnsembleProvider(address.servers()),
            sessionMillis,
            sessionMillis,
            this::noticed,
            (retries, elapsedMillis, sleeper) -> false,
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
    if (System.getProperty("java.security.auth.login.config") == null) {
      // Else each connection asks the name service for the servers' names, for Kerberos.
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
   * The session of now. What is asked of it is answered by it, or fails.
   *
   * @throws Exception if there is none
   */
  ZooKeeper session() throws Exception {
    long silentMillis = (System.nanoTime() - lostNanos) / 1_000_000;
    if (!closed && !curator.isConnected() && silentMillis > patienceMillis) {
      renew();
    }
    return curator.getZooKeeper();
  }

  /**
   * Replaces the session if the password has been rotated. Adding a login to the old session would
   * leave the old password in the ACL of every node that it creates.
   */
  void denied() {
    if (!closed && !address.login().map(Supplier::get).equals(login)) {
      renew();
    }
  }

  /** On a thread of its own: the old session takes its time to end. */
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

  /** Idempotent. The session ends in the background, or by itself. */
  @Override
  public void close() {
    if (!closed) {
      closed = true;
      Daemon.startOrRun("incumbent-zookeeper-close", curator::close);
    }
  }
}
