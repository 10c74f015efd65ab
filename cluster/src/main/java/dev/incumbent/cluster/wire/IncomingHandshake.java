package dev.incumbent.cluster.wire;

import dev.incumbent.cluster.tls.HandshakeGate;
import dev.incumbent.cluster.tls.TlsChannel;
import dev.incumbent.cluster.tls.TransportSecurity;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.util.Optional;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * An incoming connection to a node that has a credential, until it is authenticated and becomes a
 * stream.
 *
 * <p>A rejected connection keeps its place in the gate while its peer reads the reason, so the
 * limits on unauthenticated connections still apply.
 *
 * <p>Threads: the loop waits for the socket, and the gate's threads run the handshake, never at the
 * same time.
 */
final class IncomingHandshake implements WireLoop.Watched {
  private static final RefusalLog REFUSALS =
      new RefusalLog(System.getLogger(IncomingHandshake.class.getName()));

  private final WireLoop loop;
  private final TransportSecurity security;
  private final SocketChannel socket;
  private final InetAddress source;
  private final WireStream stream;
  private final SelectionKey key;
  private Optional<HandshakeGate.Ticket> ticket = Optional.empty();
  private Optional<TlsChannel> tls = Optional.empty();
  private TlsChannel.Progress progress = TlsChannel.Progress.READ;
  private boolean rejected;

  private IncomingHandshake(
      WireLoop loop, TransportSecurity security, SocketChannel socket, WireStream stream)
      throws IOException {
    this.loop = loop;
    this.security = security;
    this.socket = socket;
    this.source = socket.socket().getInetAddress();
    this.stream = stream;
    socket.setOption(StandardSocketOptions.TCP_NODELAY, true);
    this.key = loop.watch(socket, SelectionKey.OP_READ, this);
  }

  /** Starts the handshake, or closes the socket if the gate is full. Called on the loop. */
  static void begin(
      WireLoop loop,
      TransportSecurity security,
      HandshakeGate gate,
      SocketChannel socket,
      WireStream stream) {
    try {
      IncomingHandshake it = new IncomingHandshake(loop, security, socket, stream);
      it.ticket = gate.admit(it.source, () -> loop.execute(it::close));
      if (it.ticket.isEmpty()) {
        it.log("too many handshakes are in progress");
        it.close();
      }
    } catch (IOException | RuntimeException | Error _) {
      WireStream.closeQuietly(socket);
    }
  }

  @Override
  public void ready() throws IOException {
    if (rejected) {
      read(loop.buffer());
      return;
    }
    if (tls.isEmpty()) {
      ByteBuffer first = read(ByteBuffer.allocate(1));
      if (!first.hasRemaining()) {
        return;
      }
      if (!TlsChannel.startsHandshake(first.get(0))) {
        plain(first);
        return;
      }
      tls = Optional.of(security.accept(socket, first));
    }
    key.interestOps(0);
    var _ =
        ticket
            .orElseThrow()
            .submit(this::step)
            .whenComplete((_, failure) -> loop.execute(() -> afterStep(failure)));
  }

  private ByteBuffer read(ByteBuffer into) throws IOException {
    if (socket.read(into) < 0) {
      throw new EOFException();
    }
    return into.flip();
  }

  private void plain(ByteBuffer first) throws IOException {
    if (!security.allowsPlain()) {
      log("it does not use TLS");
      socket.write(WireFrame.denial(TransportSecurity.TLS_REQUIRED));
      linger();
    } else if (ticket.orElseThrow().release()) {
      security.countPlain(socket);
      stream.connected(socket, Optional.empty(), first);
    }
  }

  /** Runs on one of the gate's threads. */
  private void step() {
    TlsChannel channel = tls.orElseThrow();
    try {
      for (progress = channel.handshake();
          progress == TlsChannel.Progress.COMPUTE;
          progress = channel.handshake()) {
        channel.compute();
      }
      if (progress == TlsChannel.Progress.DONE) {
        authenticate(channel);
      }
    } catch (SSLException e) {
      log(security.explain(e));
      rejected = true;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void authenticate(TlsChannel channel) throws IOException {
    try {
      stream.principal(security.authenticate(channel, false, stream::deny));
    } catch (SSLException e) {
      log(String.valueOf(e.getMessage()));
      rejected = true;
      channel.write(WireFrame.denial(String.valueOf(e.getMessage())));
    }
  }

  private void afterStep(@Nullable Throwable failure) {
    try {
      if (failure != null || !key.isValid()) {
        close();
      } else if (rejected) {
        linger();
      } else if (progress != TlsChannel.Progress.DONE) {
        key.interestOps(
            progress == TlsChannel.Progress.READ ? SelectionKey.OP_READ : SelectionKey.OP_WRITE);
      } else if (ticket.orElseThrow().release()) {
        stream.connected(socket, tls, ByteBuffer.allocate(0));
      }
    } catch (IOException _) {
      close();
    }
  }

  /** Closing with unread data would reset the connection, and the peer might miss the reason. */
  private void linger() throws IOException {
    rejected = true;
    socket.shutdownOutput();
    key.interestOps(SelectionKey.OP_READ);
  }

  private void log(String why) {
    REFUSALS.warn("rejected a connection from " + source.getHostAddress() + ": " + why);
  }

  @Override
  public void tick(long nanos) {}

  @Override
  public void lost(boolean byOtherSide, String why) {
    close();
  }

  private void close() {
    ticket.ifPresent(HandshakeGate.Ticket::release);
    WireStream.closeQuietly(socket);
  }
}
