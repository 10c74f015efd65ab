package dev.incumbent.lab.bench.wire;

import dev.incumbent.cluster.wire.Keepalive;
import dev.incumbent.cluster.wire.StreamListener;
import dev.incumbent.cluster.wire.WireClient;
import dev.incumbent.cluster.wire.WireLimits;
import dev.incumbent.cluster.wire.WireService;
import dev.incumbent.cluster.wire.WireStream;
import dev.incumbent.core.codec.WireFormat;
import dev.incumbent.core.protocol.ClientMessage;
import dev.incumbent.core.protocol.ServerMessage;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Opens streams to the nodes, and tracks the Raft leader.
 *
 * <p>Thread-safe. One thread delivers all incoming messages.
 */
final class NodeConnections implements AutoCloseable {
  private static final Keepalive KEEPALIVE =
      new Keepalive(Duration.ofSeconds(5), Duration.ofSeconds(3));
  private static final long RECONNECT_MILLIS = 50;

  private final WireClient wire = new WireClient("bench-wire", WireLimits.CLIENT, KEEPALIVE);
  private final List<Consumer<Leader>> leaderListeners = new CopyOnWriteArrayList<>();
  private final ScheduledExecutorService timer;
  private Optional<Leader> leader = Optional.empty();
  private volatile boolean closed;

  /** A Raft leader that is ready to serve. */
  record Leader(String address, long term) {}

  /** Starts connecting. */
  NodeConnections(List<String> addresses) {
    ScheduledThreadPoolExecutor executor = new ScheduledThreadPoolExecutor(1);
    executor.setRemoveOnCancelPolicy(true);
    this.timer = executor;
    addresses.forEach(this::watchLeader);
  }

  /** The addresses in a cluster's URI. */
  static List<String> addresses(String uri) {
    return List.of(uri.substring(uri.indexOf("//") + 2).split(",", -1));
  }

  /** Opens a stream to a node and sends {@code Hello}. {@code owner} receives its messages. */
  WireStream open(String address, StreamListener owner) {
    int colon = address.lastIndexOf(':');
    WireStream stream =
        wire.open(
            WireService.SESSION,
            address.substring(0, colon),
            Integer.parseInt(address.substring(colon + 1)),
            owner);
    stream.send(WireFormat.encode(new ClientMessage.Hello(WireFormat.VERSION, Optional.empty())));
    return stream;
  }

  /** Notifies the listener of the current leader, if it is known, and of every later one. */
  void onLeaderChange(Consumer<Leader> listener) {
    Optional<Leader> current;
    synchronized (this) {
      leaderListeners.add(listener);
      current = leader;
    }
    current.ifPresent(listener);
  }

  /** Runs a task once, after a delay. */
  void schedule(long millis, Runnable task) {
    if (!closed) {
      var _ = timer.schedule(task, millis, TimeUnit.MILLISECONDS);
    }
  }

  /** Runs a task repeatedly, with a fixed delay. */
  void repeat(long millis, Runnable task) {
    var _ = timer.scheduleWithFixedDelay(task, millis, millis, TimeUnit.MILLISECONDS);
  }

  /** Opens a stream without a session, on which the node reports the leader. */
  private void watchLeader(String address) {
    var _ = open(address, new LeaderWatch(address));
  }

  private void updateLeader(Leader reported) {
    synchronized (this) {
      if (leader.map(known -> known.term() >= reported.term()).orElse(false)) {
        return;
      }
      leader = Optional.of(reported);
    }
    leaderListeners.forEach(listener -> listener.accept(reported));
  }

  private final class LeaderWatch implements StreamListener {
    private final String address;

    private LeaderWatch(String address) {
      this.address = address;
    }

    @Override
    public void opened(WireStream stream) {}

    @Override
    public void received(WireStream stream, byte[] message) {
      if (WireFormat.decodeServerMessage(message) instanceof ServerMessage.Leader reported
          && reported.ready()) {
        updateLeader(new Leader(address, reported.term()));
      }
      stream.consumed();
    }

    @Override
    public void congested(WireStream stream, boolean congested) {}

    @Override
    public void closed(WireStream stream, boolean byOtherSide) {
      schedule(RECONNECT_MILLIS, () -> watchLeader(address));
    }
  }

  @Override
  public void close() {
    closed = true;
    timer.shutdownNow();
    wire.close();
  }
}
