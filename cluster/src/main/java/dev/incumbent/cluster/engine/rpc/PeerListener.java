package dev.incumbent.cluster.engine.rpc;

import dev.incumbent.client.Daemon;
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
 * Takes the peers' connections, each on a thread of its own.
 *
 * <p>There are {@link #MOST} at a time: seven nodes with two lines each, and those that they gave
 * up but that were not seen to end, need fewer. One more takes the place of the oldest on which no
 * hello has come, or is closed at once if there is none.
 *
 * <p>Threads: one that accepts, one a connection. Errors: whatever is thrown, be it for want of
 * memory or threads, ends the connection that it befell, and others are taken.
 */
final class PeerListener implements Closeable {

  static final int MOST = 128;

  /** What failed for want of memory, threads or descriptors would fail again at once. */
  private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private static final System.Logger LOG = System.getLogger(PeerListener.class.getName());

  private final ServerSocketChannel socket;
  private final ThreadFactory threads;
  private final Function<SocketChannel, PeerConversation> conversations;
  private final Set<PeerConversation> running = new LinkedHashSet<>();
  private volatile boolean closed;

  /**
   * Nothing is accepted before {@link #start}.
   *
   * @param socket bound; closed with the listener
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
      if (running.size() >= MOST) {
        Optional<PeerConversation> silent =
            running.stream().filter(it -> !it.isGreeted()).findFirst();
        silent.ifPresent(running::remove);
        silent.ifPresent(PeerConversation::close);
      }
      return running.size() < MOST && running.add(conversation);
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
