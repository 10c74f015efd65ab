package dev.incumbent.kit.store;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jetbrains.annotations.ApiStatus;

/**
 * A loopback TCP proxy that injects faults: it can delay or drop traffic, drop only replies, and
 * reset or refuse connections.
 *
 * <p>Threads: thread-safe.
 */
@ApiStatus.Internal
public final class TcpProxy implements AutoCloseable {
  private static final int BACKLOG = 50;

  private final ServerSocket listener;
  private final List<Link> links = new CopyOnWriteArrayList<>();
  private volatile int target;
  private volatile boolean silent;
  private volatile Optional<String> swallowedFor = Optional.empty();
  private final AtomicInteger repliesToForward = new AtomicInteger();
  private volatile boolean swallows;
  private volatile boolean cut;
  private volatile Duration delay = Duration.ZERO;

  /** Starts a proxy to the given loopback port. */
  public TcpProxy(int target) throws IOException {
    this.target = target;
    this.listener = new ServerSocket(0, BACKLOG, InetAddress.getLoopbackAddress());
    start(this::accept);
  }

  public int port() {
    return listener.getLocalPort();
  }

  /** Silently drops all further traffic, including the closing of a connection. */
  public void fallSilent() {
    silent = true;
  }

  /** Silences the open connections permanently, as if their server's host had vanished. */
  public synchronized void strandConnections() {
    links.forEach(link -> link.stranded = true);
  }

  /** Forwards further requests, but silently drops all replies. */
  public void swallowReplies() {
    swallowRepliesAfter(0);
  }

  /** Like {@link #swallowReplies}, but first forwards the given number of reply chunks. */
  void swallowRepliesAfter(int chunks) {
    repliesToForward.set(chunks);
    swallows = true;
  }

  /** Drops all replies once a client has sent the given text. Requests are still forwarded. */
  public void swallowRepliesTo(String text) {
    swallowedFor = Optional.of(text);
  }

  /** Delays each further chunk of data, in either direction, by the given duration. */
  public void delayBy(Duration each) {
    delay = each;
  }

  /** Forwards new connections to another loopback port. */
  public void leadTo(int port) {
    target = port;
  }

  /** Resets all open connections on both sides. */
  public synchronized void reset() {
    links.forEach(Link::reset);
  }

  /** Resets all open connections on both sides, and closes new ones immediately. */
  public synchronized void cut() {
    cut = true;
    reset();
  }

  /** Ends the fault. Connections that have lost data are reset. */
  public synchronized void mend() {
    boolean lost = silent || swallows || swallowedFor.isPresent();
    cut = false;
    delay = Duration.ZERO;
    silent = false;
    swallows = false;
    swallowedFor = Optional.empty();
    if (lost) {
      reset();
    }
  }

  /**
   * Counts the connections that clients have not closed, regardless of what the server has done.
   */
  long connections() {
    return links.stream().filter(link -> !link.closedByClient).count();
  }

  private void accept() {
    try {
      while (true) {
        connect(listener.accept());
      }
    } catch (IOException _) {
      // The listener was closed.
    }
  }

  private synchronized void connect(Socket client) throws IOException {
    if (cut) {
      client.close();
      return;
    }
    try {
      Link link = new Link(client, new Socket(InetAddress.getLoopbackAddress(), target));
      links.add(link);
      link.begin();
    } catch (IOException _) {
      // The server is not listening yet.
      client.close();
    }
  }

  private boolean shouldForward(byte[] buffer, int length, boolean replies) {
    if (!replies && swallowedFor.isPresent()) {
      String request = new String(buffer, 0, length, StandardCharsets.ISO_8859_1);
      swallows = swallows || swallowedFor.filter(request::contains).isPresent();
    }
    return !silent && !(replies && swallows && repliesToForward.getAndDecrement() <= 0);
  }

  /** A client's connection, and the matching connection to the server. */
  private final class Link {
    private final Socket client;
    private final Socket server;
    private final AtomicInteger ended = new AtomicInteger();
    private volatile boolean closedByClient;
    private volatile boolean stranded;

    Link(Socket client, Socket server) throws IOException {
      this.client = client;
      this.server = server;
      client.setTcpNoDelay(true);
      server.setTcpNoDelay(true);
    }

    void begin() {
      start(() -> {
        forward(client, server, false);
        closedByClient = true;
      });
      start(() -> forward(server, client, true));
    }

    private void forward(Socket from, Socket to, boolean replies) {
      byte[] buffer = new byte[65_536];
      // After one chunk is dropped, the rest of the stream would be corrupt, so drop it too.
      boolean dropping = false;
      try {
        InputStream in = from.getInputStream();
        OutputStream out = to.getOutputStream();
        for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
          TimeUnit.NANOSECONDS.sleep(delay.toNanos());
          dropping = dropping || stranded || !shouldForward(buffer, read, replies);
          if (!dropping) {
            out.write(buffer, 0, read);
          }
        }
        end(to);
      } catch (IOException | InterruptedException _) {
        if (!silent && !stranded) {
          reset();
        }
      }
    }

    /** Forwards the end of one side's stream, unless traffic is being dropped. */
    private void end(Socket to) throws IOException {
      if (!silent && !stranded) {
        to.shutdownOutput();
        if (ended.incrementAndGet() == 2) {
          close();
        }
      }
    }

    void reset() {
      try {
        client.setSoLinger(true, 0);
        server.setSoLinger(true, 0);
      } catch (IOException _) {
        // The sockets are already closed.
      }
      close();
    }

    private void close() {
      links.remove(this);
      closeQuietly(client);
      closeQuietly(server);
    }
  }

  private static void closeQuietly(Socket socket) {
    try {
      socket.close();
    } catch (IOException _) {
      // The socket is unusable either way.
    }
  }

  private static void start(Runnable task) {
    Thread thread = new Thread(task, "tcp-proxy");
    thread.setDaemon(true);
    thread.start();
  }

  @Override
  public synchronized void close() {
    cut = true;
    try {
      listener.close();
    } catch (IOException _) {
      // No further connection is accepted either way.
    }
    links.forEach(Link::close);
  }
}
