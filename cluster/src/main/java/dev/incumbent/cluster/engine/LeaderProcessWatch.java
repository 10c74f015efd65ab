package dev.incumbent.cluster.engine;

import dev.incumbent.threads.internal.Daemon;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.protocol.RaftPeer;

/**
 * Detects that the leader's process has exited, long before the election timeout would.
 *
 * <p>A follower keeps an idle connection to the leader's Raft address. If it is closed <em>and</em>
 * a new one is refused, the leader's host is up but its process no longer listens.
 *
 * <p>This is only an optimization. It does not detect a host that loses power or its network. A
 * firewall that refuses connections to the leader causes a false alarm, whose only effect is that a
 * healthy leader is replaced.
 *
 * <p>Threads: one dedicated thread, which also calls the watcher. {@link #follow} never blocks.
 */
final class LeaderProcessWatch implements AutoCloseable {

  private static final System.Logger LOG = System.getLogger(LeaderProcessWatch.class.getName());

  private static final int CONNECT_BOUND_MILLIS = 200;
  private static final long SHORTEST_PAUSE_MILLIS = 10;
  private static final long LONGEST_PAUSE_MILLIS = 1_000;

  /**
   * The leader of one term. Its address is an unresolved {@code host:port}, because the caller
   * holds the Ratis server lock and must not wait for DNS.
   */
  record Leader(String id, long term, String address) {

    static Leader of(RaftPeer peer, long term) {
      return new Leader(peer.getId().toString(), term, peer.getAddress());
    }

    /** Resolves the host name, which may take seconds. */
    private InetSocketAddress lookUp() {
      int colon = address.lastIndexOf(':');
      return new InetSocketAddress(
          address.substring(0, colon), Integer.parseInt(address.substring(colon + 1)));
    }
  }

  /** Receives the watch's events, on its thread. */
  interface Watcher {
    /** A connection to this leader succeeded. Not called again for a reconnection. */
    void onUp(Leader leader);

    /** The leader's address refuses connections. */
    void onGone(LeaderProcessWatch processWatch, Leader leader) throws InterruptedException;
  }

  private final Watcher watcher;
  private final Thread thread;
  private Optional<Leader> leader = Optional.empty();
  private Optional<Socket> line = Optional.empty();
  private boolean closed;

  /**
   * The leader that was reachable and has not been reported as gone. Confined to the watch's
   * thread.
   */
  private Optional<Leader> lastUp = Optional.empty();

  /** The most recently resolved leader address. Confined to the watch's thread. */
  private Optional<Found> found = Optional.empty();

  private long pauseMillis = SHORTEST_PAUSE_MILLIS;

  private record Found(Leader leader, InetSocketAddress address) {}

  LeaderProcessWatch(String nodeId, Watcher watcher) {
    this.watcher = watcher;
    this.thread =
        EngineThreads.factory(nodeId, "leader-watch").newThread(Daemon.lasting(this::run));
  }

  void start() {
    thread.start();
  }

  /** Switches to the given leader; empty if there is none, or it is this node. */
  synchronized void follow(Optional<Leader> next) {
    if (!next.equals(leader)) {
      leader = next;
      hangUp();
      notifyAll();
    }
  }

  /** Returns whether this is still the leader to watch. */
  synchronized boolean isCurrent(Leader watched) {
    return !closed && leader.filter(watched::equals).isPresent();
  }

  @Override
  public void close() {
    synchronized (this) {
      closed = true;
      hangUp();
      notifyAll();
    }
    thread.interrupt();
  }

  private void hangUp() {
    line.ifPresent(LeaderProcessWatch::closeQuietly);
    line = Optional.empty();
  }

  private void run() {
    try {
      for (Optional<Leader> next = awaitLeader(); next.isPresent(); next = awaitLeader()) {
        watch(next.get());
      }
    } catch (InterruptedException _) {
      LOG.log(System.Logger.Level.DEBUG, "Stopped watching the leader's process");
    }
  }

  /** Waits until there is a leader to watch. Returns empty once closed. */
  private synchronized Optional<Leader> awaitLeader() throws InterruptedException {
    while (!closed && leader.isEmpty()) {
      wait();
    }
    return closed ? Optional.empty() : leader;
  }

  /** Opens one connection, and returns after it has failed or ended. */
  private void watch(Leader watched) throws InterruptedException {
    long beganNanos = System.nanoTime();
    try (Socket socket = new Socket()) {
      // Otherwise a restarting node could not bind its port if this socket got it as a local port.
      socket.setReuseAddress(true);
      socket.connect(whereIs(watched), CONNECT_BOUND_MILLIS);
      if (use(watched, socket)) {
        if (!lastUp.equals(Optional.of(watched))) {
          lastUp = Optional.of(watched);
          watcher.onUp(watched);
        }
        awaitEnd(socket);
      }
    } catch (ConnectException _) {
      if (lastUp.equals(Optional.of(watched)) && isCurrent(watched)) {
        lastUp = Optional.empty();
        watcher.onGone(this, watched);
      }
    } catch (IOException e) {
      LOG.log(System.Logger.Level.DEBUG, "The connection to {0} was lost: {1}", watched.id(), e);
    }
    pauseAfter(System.nanoTime() - beganNanos, watched);
  }

  /** Caches the address once it resolves, because a pod's DNS name disappears with the pod. */
  private InetSocketAddress whereIs(Leader watched) {
    Optional<InetSocketAddress> known =
        found.filter(it -> it.leader().equals(watched)).map(Found::address);
    InetSocketAddress address = known.orElseGet(watched::lookUp);
    found = address.isUnresolved() ? Optional.empty() : Optional.of(new Found(watched, address));
    return address;
  }

  /**
   * Reconnects immediately after a long-lived connection, and otherwise backs off exponentially.
   */
  private void pauseAfter(long lastedNanos, Leader watched) throws InterruptedException {
    if (lastedNanos > TimeUnit.MILLISECONDS.toNanos(LONGEST_PAUSE_MILLIS)) {
      pauseMillis = SHORTEST_PAUSE_MILLIS;
    } else if (stillCurrentAfter(watched, pauseMillis)) {
      pauseMillis = Math.min(2 * pauseMillis, LONGEST_PAUSE_MILLIS);
    } else {
      pauseMillis = SHORTEST_PAUSE_MILLIS;
    }
  }

  private synchronized boolean use(Leader watched, Socket socket) {
    if (isCurrent(watched)) {
      line = Optional.of(socket);
      return true;
    }
    closeQuietly(socket);
    return false;
  }

  /** Discards all input until the connection ends. */
  private static void awaitEnd(Socket socket) throws IOException {
    byte[] ignored = new byte[256];
    while (socket.getInputStream().read(ignored) >= 0) {
      Objects.checkIndex(0, ignored.length);
    }
  }

  private static void closeQuietly(Socket socket) {
    try {
      socket.close();
    } catch (IOException e) {
      LOG.log(System.Logger.Level.DEBUG, "Cannot close a socket", e);
    }
  }

  /** Waits for the given time, or until the leader changes. Returns whether it is unchanged. */
  synchronized boolean stillCurrentAfter(Leader watched, long millis) throws InterruptedException {
    long deadline = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    long left = deadline - System.nanoTime();
    while (left > 0 && isCurrent(watched)) {
      TimeUnit.NANOSECONDS.timedWait(this, left);
      left = deadline - System.nanoTime();
    }
    return isCurrent(watched);
  }
}
