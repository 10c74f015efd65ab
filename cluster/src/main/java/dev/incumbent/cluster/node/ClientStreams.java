package dev.incumbent.cluster.node;

import dev.incumbent.cluster.members.ConnectedClient;
import dev.incumbent.cluster.wire.RefusalLog;
import dev.incumbent.cluster.wire.StreamListener;
import dev.incumbent.cluster.wire.WireStream;
import dev.incumbent.core.access.Principal;
import dev.incumbent.core.codec.CodecException;
import dev.incumbent.core.codec.WireFormat;
import dev.incumbent.core.node.HostEvent;
import dev.incumbent.core.protocol.ClientMessage;
import dev.incumbent.core.protocol.ServerMessage;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Connects the clients' streams on the front port to the session host.
 *
 * <p>Bounds: see {@link Bounds}. Each stream has at most one flow-control window of messages queued
 * on the loop.
 *
 * <p>Threads: see {@link StreamListener}. Call {@link #send} and {@link #close} on the loop.
 */
final class ClientStreams implements StreamListener {
  private static final int PAGE = 1_000;

  /** Two measurements fit into the renewals that the failure detector needs before it suspects. */
  private static final int RENEWALS_PER_PING = 16;

  private static final long RETRY_NANOS = 1_000_000L;
  private static final RefusalLog REFUSALS =
      new RefusalLog(System.getLogger(ClientStreams.class.getName()));

  /**
   * The limits on clients' streams.
   *
   * @param streams the maximum number of open streams; further ones are rejected
   * @param queue the length of the loop's queue above which no stream gets credit for more messages
   */
  record Bounds(int streams, int queue) {
    static final Bounds DEFAULT = new Bounds(200_000, 8_192);
  }

  private final NodeLoop loop;
  private final Bounds bounds;
  private final AtomicLong received = new AtomicLong();
  private final Map<Long, WireStream> streams = new LinkedHashMap<>();
  private final Queue<WireStream> withoutRoom = new ArrayDeque<>();
  private Optional<HostDriver> host = Optional.empty();
  private final DenialAudit denials = new DenialAudit(System::nanoTime);
  private final OperatorAudit audit =
      new OperatorAudit(session -> host.map(driver -> driver.label(session)).orElse(""), denials);
  private String notYet = "the node is starting";

  ClientStreams(NodeLoop loop, Bounds bounds) {
    this.loop = loop;
    this.bounds = bounds;
  }

  /**
   * Returns the denial audit, which the node's other services share so that one rate limit applies.
   */
  DenialAudit denials() {
    return denials;
  }

  /** Starts to serve streams. Until then they are rejected as unavailable. */
  void serve(HostDriver driver) {
    loop.execute(() -> host = Optional.of(driver));
  }

  /** Sets the reason with which streams are rejected until {@link #serve} is called. */
  void refuseBecause(String why) {
    loop.execute(() -> notYet = why);
  }

  @Override
  public void opened(WireStream stream) {
    loop.execute(() -> open(stream));
  }

  private void open(WireStream stream) {
    if (host.isEmpty() || streams.size() >= bounds.streams()) {
      String why =
          host.isEmpty()
              ? notYet
              : "the node has reached its limit of " + bounds.streams() + " streams";
      refuse(stream, Failure.of(FailureCode.UNAVAILABLE, why));
      return;
    }
    streams.put(stream.id(), stream);
    deliver(new HostEvent.StreamOpened(stream.id(), stream.principal()));
  }

  /** Returns how many messages have arrived on incoming streams. Any thread may call it. */
  long messagesReceived() {
    return received.get();
  }

  @Override
  public void received(WireStream stream, byte[] message) {
    received.incrementAndGet();
    loop.arrived(() -> receive(stream, message));
  }

  private void receive(WireStream stream, byte[] bytes) {
    if (!streams.containsKey(stream.id())) {
      return;
    }
    try {
      ClientMessage message = WireFormat.decodeClientMessage(bytes);
      audit.received(stream, message);
      if (message instanceof ClientMessage.Renew it && it.renewal() % RENEWALS_PER_PING == 0) {
        stream.roundTripNanos().ifPresent(n -> deliver(new HostEvent.RoundTrip(stream.id(), n)));
        stream.ping();
      }
      deliver(new HostEvent.Received(stream.id(), message));
      giveRoom(stream);
    } catch (CodecException e) {
      refuse(stream, Failure.of(FailureCode.REJECTED, String.valueOf(e.getMessage())));
    }
  }

  private void giveRoom(WireStream stream) {
    if (loop.depth() <= bounds.queue()) {
      stream.consumed();
      return;
    }
    if (withoutRoom.isEmpty()) {
      loop.at(loop.now() + RETRY_NANOS, this::giveRoomToAll);
    }
    withoutRoom.add(stream);
  }

  private void giveRoomToAll() {
    if (loop.depth() > bounds.queue()) {
      loop.at(loop.now() + RETRY_NANOS, this::giveRoomToAll);
      return;
    }
    withoutRoom.forEach(WireStream::consumed);
    withoutRoom.clear();
  }

  private static void refuse(WireStream stream, Failure why) {
    stream.send(WireFormat.encode(new ServerMessage.Refused(why)));
    stream.close();
  }

  @Override
  public void congested(WireStream stream, boolean congested) {
    loop.execute(() -> deliverIfKnown(stream, new HostEvent.Congested(stream.id(), congested)));
  }

  @Override
  public void closed(WireStream stream, boolean byOtherSide) {
    loop.execute(() -> {
      deliverIfKnown(
          stream, new HostEvent.StreamClosed(stream.id(), byOtherSide, stream.isDenied()));
      streams.remove(stream.id());
      audit.closed(stream.id());
    });
  }

  private void deliverIfKnown(WireStream stream, HostEvent event) {
    if (streams.containsKey(stream.id())) {
      deliver(event);
    }
  }

  private void deliver(HostEvent event) {
    host.ifPresent(driver -> driver.deliverNow(event));
  }

  void send(long id, ServerMessage message) {
    WireStream stream = streams.get(id);
    if (stream != null) {
      audit.sent(stream, message);
      try {
        stream.send(WireFormat.encode(message));
      } catch (CodecException e) {
        giveUp(stream, "the response is too large for one message: " + e.getMessage());
      }
    }
  }

  /**
   * Closes the stream and drops its further messages. A session that cannot be notified of its
   * leaderships must expire.
   */
  private void giveUp(WireStream stream, String why) {
    REFUSALS.warn("closed a client's stream: " + why);
    stream.refuse(why);
    streams.remove(stream.id());
    loop.execute(() -> deliver(new HostEvent.StreamClosed(stream.id(), false)));
  }

  void close(long id) {
    WireStream stream = streams.get(id);
    if (stream != null) {
      stream.close();
    }
  }

  /** Logs the operator actions that remain unanswered because the node is stopping. */
  void stopping() {
    streams.keySet().forEach(audit::closed);
  }

  /** Lists the next {@link #PAGE} streams; any thread may call it. */
  CompletableFuture<List<ConnectedClient>> list(
      long afterId, IdentityHashMap<Principal, Instant> expiries) {
    return CompletableFuture.supplyAsync(
        () ->
            streams.values().stream()
                .filter(it -> it.id() > afterId)
                .sorted(Comparator.comparingLong(WireStream::id))
                .limit(PAGE)
                .map(it ->
                    new ConnectedClient(
                        it.id(),
                        it.principal().name(),
                        it.peer(),
                        Optional.ofNullable(expiries.get(it.principal())),
                        session(it)))
                .toList(),
        loop::execute);
  }

  private Optional<ConnectedClient.OpenSession> session(WireStream stream) {
    return audit
        .session(stream)
        .flatMap(id ->
            host.map(driver -> new ConnectedClient.OpenSession(id.toString(), driver.label(id))));
  }

  int count() {
    return streams.size();
  }
}
