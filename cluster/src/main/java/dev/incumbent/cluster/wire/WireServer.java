package dev.incumbent.cluster.wire;

import dev.incumbent.cluster.tls.HandshakeGate;
import dev.incumbent.cluster.tls.TransportSecurity;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;

/**
 * Accepts streams at one address.
 *
 * <p>Threads: thread-safe.
 */
public final class WireServer implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger(WireServer.class.getName());
  private static final int BACKLOG = 4_096;
  private static final long CLOSE_MILLIS = 1_000;

  /** The connections that may be unauthenticated at a time: about 2.5 s of handshake work. */
  static final int MAX_HANDSHAKES = 512;

  /**
   * Limits the accepts per iteration, so that a flood of new connections cannot starve open ones.
   */
  private static final int ACCEPTS_A_TURN = 64;

  private final ServerSocketChannel socket;
  private final WireLoop loop;
  private final Function<WireService, StreamListener> services;
  private final TransportSecurity security;
  private final HandshakeGate gate = new HandshakeGate("incumbent-server", MAX_HANDSHAKES);

  private WireServer(
      ServerSocketChannel socket,
      WireLoop loop,
      Function<WireService, StreamListener> services,
      TransportSecurity security) {
    this.security = security;
    this.socket = socket;
    this.loop = loop;
    this.services = services;
  }

  /** Listens without TLS. */
  public static WireServer start(
      InetSocketAddress address,
      Function<WireService, StreamListener> services,
      Keepalive keepalive)
      throws IOException {
    return start(address, services, keepalive, TransportSecurity.NONE);
  }

  /**
   * Starts to listen.
   *
   * @param services returns the listener for a service's streams
   * @throws IOException if the address is in use or does not belong to this machine
   */
  public static WireServer start(
      InetSocketAddress address,
      Function<WireService, StreamListener> services,
      Keepalive keepalive,
      TransportSecurity security)
      throws IOException {
    ServerSocketChannel socket = ServerSocketChannel.open();
    try {
      socket.setOption(StandardSocketOptions.SO_REUSEADDR, true);
      socket.bind(address, BACKLOG);
      WireLoop loop = new WireLoop("incumbent-server-" + address.getPort(), keepalive);
      WireServer server = new WireServer(socket, loop, services, security);
      server.listen();
      loop.start();
      return server;
    } catch (IOException | RuntimeException e) {
      socket.close();
      throw e;
    }
  }

  private void listen() throws IOException {
    var _ = new Accepting();
  }

  /** Returns the local port. */
  public int port() {
    return socket.socket().getLocalPort();
  }

  /**
   * Stops accepting connections, waits up to {@code bound} for the open ones to end, and then
   * closes them. Their listeners have been notified when it returns. Idempotent.
   */
  public void close(Duration bound) {
    try {
      socket.close();
    } catch (IOException e) {
      LOG.log(Level.WARNING, "cannot close the listening socket", e);
    }
    gate.close();
    loop.leave(bound.toNanos());
    loop.awaitClosed(bound.toMillis() + CLOSE_MILLIS);
  }

  @Override
  public void close() {
    close(Duration.ZERO);
  }

  /**
   * Accepts connections. After a failure, such as a lack of file descriptors, it pauses briefly.
   */
  private final class Accepting implements WireLoop.Watched {
    private final SelectionKey key;

    Accepting() throws IOException {
      key = loop.watch(socket, SelectionKey.OP_ACCEPT, this);
    }

    @Override
    public void ready() throws IOException {
      for (int i = 0; i < ACCEPTS_A_TURN; i++) {
        SocketChannel channel = socket.accept();
        if (channel == null) {
          return;
        }
        WireStream stream = WireStream.accepted(loop, WireLimits.NODE, services);
        if (security.hasTls()) {
          IncomingHandshake.begin(loop, security, gate, channel, stream);
        } else {
          stream.connected(channel, Optional.empty(), ByteBuffer.allocate(0));
        }
      }
    }

    @Override
    public void tick(long nanos) {
      if (key.isValid()) {
        key.interestOps(SelectionKey.OP_ACCEPT);
      }
    }

    @Override
    public void lost(boolean byOtherSide, String why) {
      if (key.isValid()) {
        LOG.log(Level.WARNING, "cannot accept a connection: {0}", why);
        key.interestOps(0);
      }
    }
  }
}
