package dev.incumbent.cluster.wire;

import dev.incumbent.cluster.tls.TlsChannel;
import dev.incumbent.core.access.Principal;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/**
 * One end of a message stream, which has its own connection.
 *
 * <p>Bounds: at most {@link WriteQueue#MAX_QUEUED_BYTES} bytes are queued for sending. If the
 * reader falls further behind, the stream is closed, and the reader reconnects and resynchronizes.
 * At most one window of received messages is unconsumed.
 *
 * <p>Not guaranteed: that a sent message is delivered.
 *
 * <p>Threads: thread-safe and non-blocking.
 */
public final class WireStream {
  private static final AtomicLong IDS = new AtomicLong();
  private static final byte[] EMPTY = new byte[0];

  private final long id = IDS.incrementAndGet();
  private final WireLoop loop;
  private final WireLimits limits;
  private final WriteQueue writeQueue = new WriteQueue();
  private final AtomicInteger unconsumed = new AtomicInteger();
  private final Function<WireService, StreamListener> services;
  private final RoundTrips roundTrips = new RoundTrips();
  private volatile Optional<StreamListener> owner;
  private volatile Optional<SocketConnection> connection = Optional.empty();
  private volatile String why = "";
  private volatile String peer = "";
  private volatile Principal principal = Principal.UNAUTHENTICATED;
  private volatile boolean denied;
  private boolean congested;
  private boolean socketFull;
  private boolean over;

  private WireStream(
      WireLoop loop,
      WireLimits limits,
      Optional<StreamListener> owner,
      Function<WireService, StreamListener> services) {
    this.loop = loop;
    this.limits = limits;
    this.owner = owner;
    this.services = services;
  }

  /** Creates an outgoing stream for the service. */
  static WireStream opening(
      WireLoop loop, WireLimits limits, StreamListener owner, WireService service) {
    WireStream stream =
        new WireStream(
            loop,
            limits,
            Optional.of(owner),
            asked -> {
              throw new IllegalStateException(
                  "the remote side tried to open " + asked + " on an outgoing connection");
            });
    stream.put(WireFrame.hello(service));
    return stream;
  }

  /** Creates an incoming stream, whose hello selects the service. */
  static WireStream accepted(
      WireLoop loop, WireLimits limits, Function<WireService, StreamListener> services) {
    return new WireStream(loop, limits, Optional.empty(), services);
  }

  /** Returns the stream's id, which is unique within this process. */
  public long id() {
    return id;
  }

  /** Returns the other side's IP address and port, or an empty string before it is connected. */
  public String peer() {
    return peer;
  }

  /** Returns the other side's identity. It does not change after the listener is first notified. */
  public Principal principal() {
    return principal;
  }

  void principal(Principal authenticated) {
    principal = authenticated;
  }

  /** Whether it ended because either side rejected the other's credential, or the lack of one. */
  public boolean isDenied() {
    return denied;
  }

  /** Returns why the stream ended, or an empty string while it is open. */
  public String why() {
    return why;
  }

  /** Sends or queues a message. It is dropped if the stream has ended. */
  public void send(byte[] message) {
    send(WireFrame.bytes(WireFrame.Kind.MESSAGE, message));
  }

  private synchronized void send(ByteBuffer frame) {
    if (over) {
      return;
    }
    if (!writeQueue.hasRoomFor(frame)) {
      refuse(
          "the reader is %s bytes behind, and the limit is %s"
              .formatted(writeQueue.bytes(), WriteQueue.MAX_QUEUED_BYTES));
      return;
    }
    put(frame);
    if (!congested && writeQueue.bytes() >= WriteQueue.CONGESTED_BYTES) {
      congested = true;
      owner.ifPresent(it -> it.congested(this, true));
    }
  }

  private synchronized void put(ByteBuffer frame) {
    writeQueue.add(frame);
    if (writeQueue.fillsAWrite() || !WriteBatch.defer(this)) {
      flush();
    }
  }

  /**
   * Writes the queue, unless the socket is known to be full. A write error is left to the reader,
   * which reports it after the messages that the connection still holds.
   */
  synchronized void flush() {
    if (socketFull || connection.isEmpty()) {
      return;
    }
    try {
      writeQueue.flush();
      if (!writeQueue.isEmpty()) {
        socketFull = true;
        connection.get().awaitWritable();
      }
    } catch (IOException _) {
      writeQueue.clear();
    }
  }

  /** Marks one received message as consumed, which allows another to be read. */
  public void consumed() {
    if (unconsumed.getAndDecrement() >= limits.window()) {
      loop.execute(() -> connection.ifPresent(SocketConnection::readOn));
    }
  }

  /** Ends the stream after the queued messages. */
  public void close() {
    end(false, "the stream was closed locally", WireFrame.end(""));
  }

  /** Ends the stream, drops the queued messages, and sends the reason to the other side. */
  public synchronized void refuse(String reason) {
    if (!over) {
      flush();
      writeQueue.dropUnsent();
      end(false, reason, WireFrame.end(reason));
    }
  }

  /** Ends the stream because of a credential. Neither side treats that as a crash of the other. */
  public synchronized void deny(String reason) {
    if (!over) {
      denied = true;
      flush();
      writeQueue.dropUnsent();
      end(false, reason, WireFrame.denial(reason));
    }
  }

  /** Ends the stream. The listener is notified on the loop, after all earlier events. */
  private synchronized void end(boolean byOtherSide, String reason, ByteBuffer endFrame) {
    if (!over) {
      writeQueue.add(endFrame);
      flush();
      over = true;
      why = reason;
      loop.execute(() -> {
        try {
          owner.ifPresent(it -> it.closed(this, byOtherSide));
        } finally {
          connection.ifPresent(SocketConnection::finish);
        }
      });
    }
  }

  /**
   * Attaches the connection. Called on the loop.
   *
   * @param received bytes that were already read from a plain connection
   */
  void connected(SocketChannel channel, Optional<TlsChannel> tls, ByteBuffer received) {
    try {
      connect(channel, tls, received);
    } catch (IOException | RuntimeException | Error e) {
      closeQuietly(channel);
      lost(true, e.toString());
    }
  }

  static void closeQuietly(SocketChannel channel) {
    try {
      channel.close();
    } catch (IOException _) {
      // The channel is discarded anyway.
    }
  }

  private void connect(SocketChannel channel, Optional<TlsChannel> tls, ByteBuffer received)
      throws IOException {
    FrameReader frames = new FrameReader(limits.maxMessageBytes(), owner.isEmpty());
    SocketConnection made = new SocketConnection(this, loop, channel, tls, frames);
    InetSocketAddress other = (InetSocketAddress) channel.getRemoteAddress();
    peer = other.getAddress().getHostAddress() + ":" + other.getPort();
    synchronized (this) {
      writeQueue.connected(channel, tls);
      connection = Optional.of(made);
    }
    if (isOver()) {
      made.close();
    } else {
      owner.ifPresent(it -> it.opened(this));
      made.awaitWritable();
      made.begin(received);
    }
  }

  /** Names the other side for the log. An incoming stream's port is omitted, because it varies. */
  String nameOf(InetSocketAddress other) {
    String host = other.getAddress().getHostAddress();
    return owner.isEmpty() ? host : host + ":" + other.getPort();
  }

  /** Returns whether this is an incoming stream whose hello has not arrived yet. */
  boolean awaitsHello() {
    return owner.isEmpty();
  }

  synchronized boolean isOver() {
    return over;
  }

  boolean isFull() {
    return unconsumed.get() >= limits.window();
  }

  /** Ends the stream because its connection broke or could not be opened. Called on the loop. */
  void lost(boolean byOtherSide, String reason) {
    end(byOtherSide, reason, WireFrame.end(""));
    connection.ifPresent(SocketConnection::close);
  }

  /** Writes queued data, and returns whether the queue is empty. Called on the loop. */
  synchronized boolean sendRest(SelectionKey key) throws IOException {
    writeQueue.flush();
    socketFull = !writeQueue.isEmpty();
    if (!socketFull) {
      key.interestOpsAnd(~SelectionKey.OP_WRITE);
    }
    if (congested && !over && writeQueue.bytes() <= WriteQueue.CONGESTED_BYTES / 2) {
      congested = false;
      owner.ifPresent(it -> it.congested(this, false));
    }
    return writeQueue.isEmpty();
  }

  /**
   * Returns the round-trip time, or empty until a {@link #ping} has been answered. It is the least
   * of the last few, because a lost packet or a busy process only ever lengthens one.
   */
  public OptionalLong roundTripNanos() {
    return roundTrips.least();
  }

  /** Sends a frame that the other side's transport answers. */
  public void ping() {
    roundTrips.sent(System.nanoTime());
    send(WireFrame.bytes(WireFrame.Kind.PING, EMPTY));
  }

  /** Handles a received frame. Called on the loop. */
  void take(WireFrame frame) throws IOException {
    if (owner.isEmpty()) {
      StreamListener chosen = services.apply(frame.requireHello());
      owner = Optional.of(chosen);
      chosen.opened(this);
      return;
    }
    switch (frame.kind()) {
      case MESSAGE -> {
        if (!isOver()) {
          unconsumed.incrementAndGet();
          owner.orElseThrow().received(this, frame.body());
        }
      }
      case PING -> send(WireFrame.bytes(WireFrame.Kind.PONG, EMPTY));
      case PONG -> roundTrips.answered(System.nanoTime());
      case END -> {
        frame.denial().ifPresent(this::deny);
        lost(true, frame.body().length == 0 ? "the remote side closed the stream" : frame.text());
      }
      case HELLO -> throw new IOException("received a second hello frame");
    }
  }
}
