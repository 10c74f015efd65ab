package dev.incumbent.cluster.wire;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.SocketChannel;
import java.util.Optional;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Opens streams to nodes, each over a connection of its own, so that a node which comes up is
 * reached at once, whatever back-off its absence had earned.
 *
 * <p>Threads: safe for use by any thread; nothing blocks. Names are looked up and connections made
 * on a few threads that exist only meanwhile.
 */
public final class WireClient implements AutoCloseable {
  /** Many, so that an address or a name that nobody answers for leaves some to the others. */
  private static final int CONNECTORS = 64;

  private static final long IDLE_MILLIS = 1_000;

  private final String name;
  private final WireLimits limits;
  private final Keepalive keepalive;
  private final ThreadPoolExecutor connectors;
  private final int connectMillis;
  private Optional<WireLoop> loop = Optional.empty();

  /** Has no thread before the first stream is opened. */
  public WireClient(String name, WireLimits limits, Keepalive keepalive) {
    this.name = name;
    this.limits = limits;
    this.keepalive = keepalive;
    this.connectMillis = Math.toIntExact(keepalive.timeout().toMillis());
    this.connectors =
        new ThreadPoolExecutor(
            CONNECTORS,
            CONNECTORS,
            IDLE_MILLIS,
            TimeUnit.MILLISECONDS,
            new LinkedBlockingQueue<>(),
            work -> {
              Thread thread = new Thread(work, name + "-connect");
              thread.setDaemon(true);
              return thread;
            });
    connectors.allowCoreThreadTimeOut(true);
  }

  /**
   * Begins to connect; what is sent meanwhile is sent then. {@code owner} is told that it is open,
   * and in any case, later, that it is closed; nothing once this is closed.
   */
  public WireStream open(WireService service, String host, int port, StreamListener owner) {
    WireLoop running = running();
    WireStream stream = WireStream.opening(running, limits, owner, service);
    try {
      connectors.execute(() -> connect(running, stream, host, port));
    } catch (RejectedExecutionException e) {
      stream.close();
    } catch (OutOfMemoryError e) {
      fail(running, stream, host, port, e); // No thread can be had.
    }
    return stream;
  }

  private synchronized WireLoop running() {
    WireLoop running = loop.orElseGet(() -> new WireLoop(name, keepalive).start());
    loop = Optional.of(running);
    if (connectors.isShutdown()) {
      running.close();
    }
    return running;
  }

  private void connect(WireLoop running, WireStream stream, String host, int port) {
    if (stream.isOver()) {
      return;
    }
    try {
      SocketChannel channel = SocketChannel.open();
      try {
        // Else a node could not listen again at its port while this connection has been given it.
        channel.setOption(StandardSocketOptions.SO_REUSEADDR, true);
        channel.socket().connect(address(host, port), connectMillis);
        requireAnother(channel);
        running.execute(() -> stream.connected(channel));
        if (running.hasEnded()) {
          channel.close(); // Nobody else would: the JVM does not close a channel that is forgotten.
        }
      } catch (IOException | RuntimeException | Error e) {
        channel.close();
        throw e;
      }
    } catch (IOException | RuntimeException | Error e) {
      fail(running, stream, host, port, e);
    }
  }

  private static void fail(
      WireLoop running, WireStream stream, String host, int port, Throwable why) {
    running.execute(
        () ->
            stream.lost(false, "cannot connect to " + host + ":" + port + ": " + why.getMessage()));
  }

  private static InetSocketAddress address(String host, int port) throws IOException {
    InetSocketAddress address = new InetSocketAddress(host, port);
    if (address.isUnresolved()) {
      throw new IOException("the host name cannot be resolved");
    }
    return address;
  }

  /**
   * A port where nobody listens can be given to the very connection that is being made to it, which
   * is then one to itself.
   */
  private static void requireAnother(SocketChannel channel) throws IOException {
    if (channel.getLocalAddress().equals(channel.getRemoteAddress())) {
      throw new IOException("nothing is listening on that port");
    }
  }

  /** Ends all streams, and opens no other. Idempotent. */
  @Override
  public synchronized void close() {
    connectors.shutdown();
    loop.ifPresent(WireLoop::close);
  }
}
