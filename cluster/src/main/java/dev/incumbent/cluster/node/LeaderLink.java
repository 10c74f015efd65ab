package dev.incumbent.cluster.node;

import dev.incumbent.cluster.folder.FormedCluster;
import dev.incumbent.cluster.front.PeerChannels;
import dev.incumbent.cluster.wire.FailureStreak;
import dev.incumbent.cluster.wire.RefusalLog;
import dev.incumbent.cluster.wire.StreamListener;
import dev.incumbent.cluster.wire.WireStream;
import dev.incumbent.core.codec.CodecException;
import dev.incumbent.core.codec.WireFormat;
import dev.incumbent.core.protocol.PeerMessage;
import dev.incumbent.time.RandomSource;
import java.lang.System.Logger.Level;
import java.util.Optional;

/**
 * This node's stream to the Raft leader. It is reopened with jittered backoff for as long as that
 * node leads.
 *
 * <p>Threads: confined to the loop, to which the transport's events are passed.
 */
final class LeaderLink {
  private static final System.Logger LOG = System.getLogger(LeaderLink.class.getName());
  private static final RefusalLog REFUSALS = new RefusalLog(LOG);
  private static final long MIN_PAUSE_NANOS = 20_000_000L;
  private static final long MAX_PAUSE_NANOS = 1_000_000_000L;

  private final FormedCluster.Member leader;
  private final PeerGreeting greeting;
  private final LinkParts parts;
  private final Listener listener;
  private final FailureStreak failures;
  private Optional<WireStream> stream = Optional.empty();
  private long pauseNanos = MIN_PAUSE_NANOS;
  private boolean greeted;
  private boolean ended;

  /** The link's dependencies. */
  record LinkParts(NodeLoop loop, PeerChannels channels, RandomSource random) {}

  /** Called on the loop, and never from within {@link #send}. */
  interface Listener {
    /** Both sides have sent their hello. */
    void up(String node);

    /** A message arrived after the hello. */
    void received(String node, PeerMessage message);

    /** The link, which was up, has ended. */
    void gone(String node);
  }

  LeaderLink(
      FormedCluster.Member leader, PeerGreeting greeting, LinkParts parts, Listener listener) {
    this.leader = leader;
    this.greeting = greeting;
    this.parts = parts;
    this.listener = listener;
    this.failures = new FailureStreak("the stream to the Raft leader at " + leader.front());
  }

  FormedCluster.Member leader() {
    return leader;
  }

  String node() {
    return leader.node().toString();
  }

  boolean isUp() {
    return greeted;
  }

  void open() {
    if (!ended) {
      WireStream opened = parts.channels().open(leader.front(), new Events());
      stream = Optional.of(opened);
      opened.send(WireFormat.encode(greeting.helloTo(node())));
    }
  }

  /** Sends the message if the link is up, and otherwise drops it. */
  void send(PeerMessage message) {
    if (greeted) {
      stream.ifPresent(open -> open.send(WireFormat.encode(message)));
    }
  }

  /** Closes the link permanently. */
  void end() {
    ended = true;
    stream.ifPresent(WireStream::close);
    down();
  }

  private void down() {
    stream = Optional.empty();
    if (greeted) {
      greeted = false;
      listener.gone(node());
    }
  }

  private void receive(PeerMessage message) {
    if (greeted) {
      listener.received(node(), message);
    } else if (message instanceof PeerMessage.Hello hello
        && greeting.rejection(hello).isEmpty()
        && hello.node().equals(node())) {
      greeted = true;
      failures.succeeded();
      pauseNanos = MIN_PAUSE_NANOS;
      listener.up(node());
    } else {
      REFUSALS.warn(
          leader.front() + " does not identify itself as node " + node() + ": " + message);
      stream.ifPresent(WireStream::close);
    }
  }

  private void lost() {
    stream.ifPresent(it -> failures.failed(it.why()));
    down();
    long half = pauseNanos / 2;
    pauseNanos = Math.min(MAX_PAUSE_NANOS, pauseNanos * 2);
    parts.loop().at(parts.loop().now() + half + parts.random().nextLong(half), this::open);
  }

  private final class Events implements StreamListener {
    @Override
    public void opened(WireStream opened) {}

    @Override
    public void received(WireStream from, byte[] message) {
      onLoop(() -> take(message));
    }

    @Override
    public void congested(WireStream slow, boolean congested) {}

    @Override
    public void closed(WireStream gone, boolean byOtherSide) {
      onLoop(LeaderLink.this::lost);
    }

    private void onLoop(Runnable task) {
      parts
          .loop()
          .execute(() -> {
            if (!ended) {
              task.run();
            }
          });
    }

    private void take(byte[] message) {
      try {
        receive(WireFormat.decodePeerMessage(message));
        stream.ifPresent(WireStream::consumed);
      } catch (CodecException e) {
        LOG.log(Level.WARNING, "{0}: {1}", leader.front(), e.getMessage());
        stream.ifPresent(WireStream::close);
      }
    }
  }
}
