package dev.incumbent.cluster.engine.rpc;

import dev.incumbent.cluster.tls.HandshakeGate;
import dev.incumbent.cluster.tls.TlsChannel;
import dev.incumbent.cluster.tls.TransportSecurity;
import dev.incumbent.cluster.wire.RefusalLog;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;
import javax.net.ssl.SSLException;

/**
 * Admits connections to the Raft port. With a credential, a peer has {@link
 * HandshakeGate#TIME_LIMIT} to present a node's certificate.
 *
 * <p>That also ends the silent connections with which followers watch their leader's process. They
 * reconnect immediately.
 *
 * <p>Threads: any; {@link #accept} blocks.
 */
final class PeerAuthenticator implements AutoCloseable {
  /** Below {@link PeerListener#MAX_CONNECTIONS}, whose eviction does not consider the source. */
  static final int MAX_HANDSHAKES = 64;

  private static final RefusalLog REFUSALS =
      new RefusalLog(System.getLogger(PeerAuthenticator.class.getName()));

  private final TransportSecurity security;
  private final HandshakeGate gate = new HandshakeGate("incumbent-raft", MAX_HANDSHAKES);

  PeerAuthenticator(TransportSecurity security) {
    this.security = security;
  }

  /** The caller closes the socket if this throws. */
  PeerConnection accept(SocketChannel socket) throws IOException {
    if (!security.hasTls()) {
      return PeerConnection.plain(socket, ByteBuffer.allocate(0));
    }
    HandshakeGate.Ticket ticket =
        gate.admit(socket.socket().getInetAddress(), () -> PeerSockets.closeQuietly(socket))
            .orElseThrow(() -> rejected(socket, "too many handshakes are in progress"));
    try {
      ByteBuffer first = ByteBuffer.allocate(1);
      if (socket.read(first) < 0) {
        throw new EOFException();
      }
      return TlsChannel.startsHandshake(first.flip().get(0))
          ? secure(socket, handshake(socket, first, ticket))
          : plain(socket, first);
    } finally {
      var _ = ticket.release();
    }
  }

  private PeerConnection plain(SocketChannel socket, ByteBuffer first) throws IOException {
    if (!security.allowsPlain()) {
      PeerFrame.failure(PeerFrame.NO_CALL, TransportSecurity.TLS_REQUIRED).writeTo(socket);
      throw rejectedAfterReason(socket, "it does not use TLS");
    }
    security.countPlain(socket);
    return PeerConnection.plain(socket, first);
  }

  private TlsChannel handshake(SocketChannel socket, ByteBuffer first, HandshakeGate.Ticket ticket)
      throws IOException {
    TlsChannel tls = security.accept(socket, first);
    try {
      while (tls.handshake() != TlsChannel.Progress.DONE) {
        ticket.submit(tls::compute).join();
      }
      return tls;
    } catch (CancellationException | CompletionException e) {
      throw new IOException("the TLS handshake was abandoned", e);
    } catch (SSLException e) {
      throw rejectedAfterReason(socket, security.explain(e));
    }
  }

  private PeerConnection secure(SocketChannel socket, TlsChannel tls) throws IOException {
    try {
      var _ = security.authenticate(tls, true, _ -> PeerSockets.closeQuietly(socket));
      return PeerConnection.of(socket, tls);
    } catch (SSLException e) {
      PeerFrame.failure(PeerFrame.NO_CALL, e.getMessage()).writeTo(tls);
      throw rejectedAfterReason(socket, String.valueOf(e.getMessage()));
    }
  }

  /** Waits for the peer to close first, so that it reads the reason. The gate bounds the wait. */
  private static IOException rejectedAfterReason(SocketChannel socket, String why)
      throws IOException {
    IOException rejection = rejected(socket, why);
    socket.shutdownOutput();
    ByteBuffer ignored = ByteBuffer.allocate(PeerFrame.MAX_HELLO);
    for (int left = TlsChannel.READ_BYTES; left > 0 && socket.read(ignored.clear()) >= 0; ) {
      left -= ignored.position();
    }
    return rejection;
  }

  private static IOException rejected(SocketChannel socket, String why) {
    log(socket, why);
    return new IOException(why);
  }

  private static void log(SocketChannel socket, String why) {
    REFUSALS.warn(
        "Rejected a peer at " + socket.socket().getInetAddress().getHostAddress() + ": " + why);
  }

  @Override
  public void close() {
    gate.close();
  }
}
