package dev.incumbent.cluster.wire;

import dev.incumbent.cluster.tls.TlsChannel;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;

/**
 * The socket of a stream. It reads while the stream's flow-control window is open, and sends a ping
 * when the connection is idle.
 *
 * <p>Threads: confined to the loop, except for {@link #awaitWritable}.
 */
final class SocketConnection implements WireLoop.Watched {
  /**
   * How long input is drained after this side has ended the stream. Closing with unread data would
   * reset the connection, and could discard the last data sent.
   */
  private static final long LINGER_NANOS = TimeUnit.SECONDS.toNanos(5);

  private static final RefusalLog REFUSALS =
      new RefusalLog(System.getLogger(SocketConnection.class.getName()));

  private final WireStream stream;
  private final WireLoop loop;
  private final SocketChannel channel;
  private final Optional<TlsChannel> tls;
  private final FrameReader frames;
  private final SelectionKey key;
  private final String other;
  private Optional<ByteBuffer> held = Optional.empty();
  private boolean awaitsVerdict;
  private long heardNanos = System.nanoTime();
  private OptionalLong askedNanos = OptionalLong.empty();
  private OptionalLong finishedNanos = OptionalLong.empty();

  SocketConnection(
      WireStream stream,
      WireLoop loop,
      SocketChannel channel,
      Optional<TlsChannel> tls,
      FrameReader frames)
      throws IOException {
    this.stream = stream;
    this.loop = loop;
    this.channel = channel;
    this.tls = tls;
    this.awaitsVerdict = !stream.awaitsHello();
    this.frames = frames;
    channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
    this.other = stream.nameOf((InetSocketAddress) channel.getRemoteAddress());
    this.key = loop.watch(channel, SelectionKey.OP_READ, this);
  }

  /**
   * Handles bytes that were read before the stream had this connection, which the selector will not
   * report.
   */
  void begin(ByteBuffer received) throws IOException {
    take(received);
    if (tls.isPresent()) {
      read();
    }
  }

  /** Registers interest in writing. Any thread that holds the stream's lock may call it. */
  void awaitWritable() {
    if (key.isValid()) {
      key.interestOpsOr(SelectionKey.OP_WRITE);
      loop.wakeUp();
    }
  }

  @Override
  public void ready() throws IOException {
    try {
      if (key.isWritable() && stream.sendRest(key) && finishedNanos.isPresent()) {
        channel.shutdownOutput();
      }
    } catch (SSLException e) {
      stream.lost(false, "TLS error: " + e.getMessage());
    }
    if (key.isValid() && key.isReadable()) {
      read();
    }
  }

  private void read() throws IOException {
    ByteBuffer in = loop.buffer();
    int bytes;
    try {
      bytes = tls.isPresent() && finishedNanos.isEmpty() ? tls.get().read(in) : channel.read(in);
    } catch (SSLException e) {
      tlsFailed(e);
      return;
    }
    if (bytes < 0) {
      stream.lost(true, "the remote side closed the connection");
      return;
    }
    awaitsVerdict &= bytes == 0;
    heardNanos = System.nanoTime();
    askedNanos = OptionalLong.empty();
    if (finishedNanos.isEmpty()) {
      take(in.flip());
    }
  }

  /** In TLS 1.3 a client learns only from the node's first answer whether it was accepted. */
  private void tlsFailed(SSLException failure) {
    tls.ifPresent(TlsChannel::sendAlert);
    if (awaitsVerdict) {
      stream.deny(
          "it does not accept the credential (%s). Use one that is signed by a CA that the node"
                  .formatted(failure.getMessage())
              + " trusts; the node's log has the reason");
    } else {
      REFUSALS.warn("closed a connection with " + other + ": " + failure.getMessage());
      stream.refuse("TLS error: " + failure.getMessage());
    }
    finish();
  }

  private void take(ByteBuffer in) {
    try {
      while (!stream.isFull()) {
        Optional<WireFrame> frame = frames.next(in);
        if (frame.isEmpty()) {
          return;
        }
        take(frame.get());
      }
      held = Optional.of(ByteBuffer.allocate(in.remaining()).put(in).flip());
      key.interestOpsAnd(~SelectionKey.OP_READ);
    } catch (IOException e) {
      REFUSALS.warn("rejected a connection with " + other + ": " + e.getMessage());
      stream.refuse(String.valueOf(e.getMessage()));
    }
  }

  private void take(WireFrame frame) throws IOException {
    if (frame.kind() == WireFrame.Kind.END && frame.body().length > 0 && frame.denial().isEmpty()) {
      REFUSALS.warn(other + " rejected a connection from this process: " + frame.text());
    }
    stream.take(frame);
  }

  /** Resumes reading if the window has opened again. */
  void readOn() {
    if (held.isPresent() && !stream.isFull() && key.isValid()) {
      ByteBuffer in = held.get();
      held = Optional.empty();
      heardNanos = System.nanoTime();
      key.interestOpsOr(SelectionKey.OP_READ);
      take(in);
    }
  }

  /** Sends the ended stream's remaining data, and then waits for the remote side to close. */
  void finish() {
    finishedNanos = OptionalLong.of(System.nanoTime());
    if (key.isValid()) {
      key.interestOps(SelectionKey.OP_READ | SelectionKey.OP_WRITE);
    }
  }

  @Override
  public void tick(long nanos) {
    if (finishedNanos.isPresent()) {
      if (nanos - finishedNanos.getAsLong() > LINGER_NANOS) {
        close();
      }
    } else if (held.isPresent()) {
      heardNanos = nanos;
    } else if (askedNanos.isPresent()) {
      if (nanos - askedNanos.getAsLong() >= loop.keepalive().timeout().toNanos()) {
        stream.lost(false, "the remote side stopped responding");
      }
    } else if (nanos - heardNanos >= loop.keepalive().idle().toNanos()) {
      askedNanos = OptionalLong.of(nanos);
      stream.ping();
    }
  }

  @Override
  public void lost(boolean byOtherSide, String why) {
    stream.lost(byOtherSide, why);
  }

  /** Closes the socket immediately. */
  void close() {
    try {
      channel.close();
    } catch (IOException _) {
      key.cancel();
    }
  }
}
