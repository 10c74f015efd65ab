package dev.incumbent.cluster.wire;

import dev.incumbent.cluster.tls.PlainPeerException;
import dev.incumbent.cluster.tls.TlsChannel;
import dev.incumbent.cluster.tls.TransportSecurity;
import dev.incumbent.threads.internal.Daemon;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.Optional;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLException;

/**
 * Opens streams to nodes. Each has its own connection, so a restarted node is reached immediately,
 * without the backoff of a shared one.
 *
 * <p>Threads: thread-safe and non-blocking. Name lookups, connects and TLS handshakes run on
 * temporary threads.
 */
public final class WireClient implements AutoCloseable {
  /** Enough threads that unresponsive addresses or name lookups do not starve the others. */
  private static final int CONNECTORS = 64;

  private static final long IDLE_MILLIS = 1_000;

  private final String name;
  private final WireLimits limits;
  private final Keepalive keepalive;
  private final TransportSecurity security;
  private final ThreadPoolExecutor connectors;
  private final int connectMillis;
  private Optional<WireLoop> loop = Optional.empty();

  /** A client without TLS. */
  public WireClient(String name, WireLimits limits, Keepalive keepalive) {
    this(name, limits, keepalive, TransportSecurity.NONE);
  }

  /**
   * Creates a client, which starts no thread until the first stream is opened.
   *
   * @param security retained until this client is closed
   */
  public WireClient(
      String name, WireLimits limits, Keepalive keepalive, TransportSecurity security) {
    this.security = security.retain();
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
            work -> Daemon.thread(name + "-connect", work));
    connectors.allowCoreThreadTimeOut(true);
  }

  /**
   * Starts to connect, and queues messages that are sent in the meantime. {@code owner} is notified
   * if the stream opens, and always when it ends, unless this client is already closed.
   */
  public WireStream open(WireService service, String host, int port, StreamListener owner) {
    WireLoop running = running();
    WireStream stream = WireStream.opening(running, limits, owner, service);
    try {
      connectors.execute(() -> connect(running, stream, owner, host, port));
    } catch (RejectedExecutionException _) {
      stream.close();
    } catch (OutOfMemoryError e) {
      fail(running, stream, host, port, e); // No thread is available.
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

  private void connect(
      WireLoop running, WireStream stream, StreamListener owner, String host, int port) {
    if (stream.isOver()) {
      return;
    }
    try {
      InetSocketAddress address = address(host, port);
      try {
        connect(running, stream, owner, address, security.hasTls());
      } catch (PlainPeerException _) {
        connect(running, stream, owner, address, false);
      }
    } catch (SSLException e) {
      stream.deny(String.valueOf(e.getMessage()));
    } catch (IOException | RuntimeException | Error e) {
      fail(running, stream, host, port, e);
    }
  }

  private void connect(
      WireLoop running,
      WireStream stream,
      StreamListener owner,
      InetSocketAddress address,
      boolean withTls)
      throws IOException {
    SocketChannel channel = SocketChannel.open();
    try {
      // Otherwise a restarting node could not bind its port if this socket got it as a local port.
      channel.setOption(StandardSocketOptions.SO_REUSEADDR, true);
      channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
      channel.socket().connect(address, connectMillis);
      requireAnother(channel);
      Optional<TlsChannel> tls =
          withTls ? Optional.of(secure(running, stream, owner, channel)) : Optional.empty();
      running.execute(() -> stream.connected(channel, tls, ByteBuffer.allocate(0)));
      if (running.hasEnded()) {
        channel.close(); // The loop will not close it, and neither does the garbage collector.
      }
    } catch (IOException | RuntimeException | Error e) {
      channel.close();
      throw e;
    }
  }

  private TlsChannel secure(
      WireLoop running, WireStream stream, StreamListener owner, SocketChannel channel)
      throws IOException {
    running.execute(() -> {
      if (!stream.isOver()) {
        owner.handshaking(stream);
      }
    });
    return security.connect(channel, stream::deny);
  }

  private static void fail(
      WireLoop running, WireStream stream, String host, int port, Throwable why) {
    running.execute(() ->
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
   * Detects a TCP self-connection, which happens when the target port is unused and the system
   * picks it as the local port.
   */
  private static void requireAnother(SocketChannel channel) throws IOException {
    if (channel.getLocalAddress().equals(channel.getRemoteAddress())) {
      throw new IOException("nothing is listening on that port");
    }
  }

  /** Closes all streams, and prevents new ones. Idempotent. */
  @Override
  public synchronized void close() {
    if (!connectors.isShutdown()) {
      security.close();
    }
    connectors.shutdown();
    loop.ifPresent(WireLoop::close);
  }
}
