package dev.incumbent.cluster.engine.rpc;

import dev.incumbent.threads.internal.Daemon;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;

/**
 * Accepts peer connections, and serves each on its own thread.
 *
 * <p>There are at most {@link #MAX_CONNECTIONS}. Seven nodes need fewer, with two connections each
 * plus abandoned ones that have not been detected yet. At the limit, a new connection evicts the
 * oldest one without a hello, or is closed immediately if there is none.
 *
 * <p>Threads: one to accept, and one per connection.
 *
 * <p>Errors: any exception, even a lack of memory or threads, closes only the affected connection.
 */
final class PeerListener implements Closeable {

  static final int MAX_CONNECTIONS = 128;

  /**
   * The delay after a failure, because a lack of memory, threads or descriptors would recur
   * immediately.
   */
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private static final System.Logger LOG = System.getLogger(PeerListener.class.getName());

  private final ServerSocketChannel socket;
  private final ThreadFactory threads;
  private final Function<SocketChannel, PeerConversation> conversations;
  private final Set<PeerConversation> running = new LinkedHashSet<>();
  private volatile boolean closed;

  /**
   * Creates a listener that accepts nothing before {@link #start}.
   *
   * @param socket a bound socket, which is closed with the listener
   */
  PeerListener(
      ServerSocketChannel socket,
      ThreadFactory threads,
      Function<SocketChannel, PeerConversation> conversations) {
    this.socket = socket;
    this.threads = threads;
    this.conversations = conversations;
  }

  void start() {
    threads.newThread(Daemon.lasting(this::accept)).start();
  }

  private void accept() {
    while (!closed) {
      try {
        take(socket.accept());
      } catch (IOException | RuntimeException | Error e) {
        if (!closed) {
          Daemon.report(LOG, "Cannot accept a connection from a peer", e);
          LockSupport.parkNanos(PAUSE_NANOS);
        }
      }
    }
  }

  private void take(SocketChannel channel) throws IOException {
    boolean taken = false;
    try {
      PeerSockets.prepare(channel);
      PeerConversation conversation = conversations.apply(channel);
      taken = add(conversation) && serve(conversation);
    } finally {
      if (!taken || closed) {
        channel.close();
      }
    }
  }

  private boolean add(PeerConversation conversation) {
    synchronized (running) {
      if (running.size() >= MAX_CONNECTIONS) {
        Optional<PeerConversation> silent =
            running.stream().filter(it -> !it.isGreeted()).findFirst();
        silent.ifPresent(running::remove);
        silent.ifPresent(PeerConversation::close);
      }
      return running.size() < MAX_CONNECTIONS && running.add(conversation);
    }
  }

  private boolean serve(PeerConversation conversation) {
    boolean started = false;
    try {
      threads.newThread(() -> run(conversation)).start();
      started = true;
    } finally {
      if (!started) {
        remove(conversation);
      }
    }
    return started;
  }

  private void run(PeerConversation conversation) {
    try {
      conversation.run();
    } catch (RuntimeException | Error e) {
      Daemon.report(LOG, "Closed a connection from a peer because of an internal error", e);
    } finally {
      remove(conversation);
    }
  }

  private void remove(PeerConversation conversation) {
    synchronized (running) {
      running.remove(conversation);
    }
  }

  @Override
  public void close() throws IOException {
    closed = true;
    socket.close();
    synchronized (running) {
      running.forEach(PeerConversation::close);
    }
  }
}
