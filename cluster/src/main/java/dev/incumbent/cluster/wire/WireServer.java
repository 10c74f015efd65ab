package dev.incumbent.cluster.wire;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.SelectionKey;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.function.Function;

/**
 * Takes in the streams that others open at one address.
 *
 * <p>Threads: safe for use by any thread.
 */
public final class WireServer implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger(WireServer.class.getName());
  private static final int BACKLOG = 4_096;
  private static final long CLOSE_MILLIS = 1_000;

  private final ServerSocketChannel socket;
  private final WireLoop loop;
  private final Function<WireService, StreamListener> services;

  private WireServer(
      ServerSocketChannel socket, WireLoop loop, Function<WireService, StreamListener> services) {
    this.socket = socket;
    this.loop = loop;
    this.services = services;
  }

  /**
   * Listens.
   *
   * @param services who is told of a service's streams
   * @throws IOException if the address is in use or not of this machine
   */
  public static WireServer start(
      InetSocketAddress address,
      Function<WireService, StreamListener> services,
      Keepalive keepalive)
      throws IOException {
    ServerSocketChannel socket = ServerSocketChannel.open();
    try {
      socket.setOption(StandardSocketOptions.SO_REUSEADDR, true);
      socket.bind(address, BACKLOG);
      WireLoop loop = new WireLoop("incumbent-front-" + address.getPort(), keepalive);
      WireServer server = new WireServer(socket, loop, services);
      server.listen();
      loop.start();
      return server;
    } catch (IOException | RuntimeException e) {
      socket.close();
      throw e;
    }
  }

  private void listen() throws IOException {
    var unused = new Accepting();
  }

  /** The port at which it listens. */
  public int port() {
    return socket.socket().getLocalPort();
  }

  /**
   * Takes no new connections, gives those that there are until {@code bound} to end, and then ends
   * them; their owners have been told when it returns. Idempotent.
   */
  public void close(Duration bound) {
    try {
      socket.close();
    } catch (IOException e) {
      LOG.log(Level.WARNING, "cannot close the listening socket", e);
    }
    loop.leave(bound.toNanos());
    loop.awaitClosed(bound.toMillis() + CLOSE_MILLIS);
  }

  @Override
  public void close() {
    close(Duration.ZERO);
  }

  /** When no descriptor is left for another connection, it tries again a little later. */
  private final class Accepting implements WireLoop.Watched {
    private final SelectionKey key;

    Accepting() throws IOException {
      key = loop.watch(socket, SelectionKey.OP_ACCEPT, this);
    }

    @Override
    public void ready() throws IOException {
      SocketChannel channel = socket.accept();
      while (channel != null) {
        WireStream.accepted(loop, WireLimits.NODE, services).connected(channel);
        channel = socket.accept();
      }
    }

    @Override
    public void look(long nanos) {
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
