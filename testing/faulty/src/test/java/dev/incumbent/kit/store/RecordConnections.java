package dev.incumbent.kit.store;

import dev.incumbent.election.ElectionName;
import dev.incumbent.error.StoreDeniedException;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A client's connections: a pool with one per call in flight, one for the watch, and one for the
 * lock.
 */
final class RecordConnections {
  private static final int RETRY_MILLIS = 20;

  /** Writes a request. */
  interface RequestWriter {
    RecordMessage write(RecordMessage message) throws IOException;
  }

  private final int port;
  private final Supplier<Optional<String>> password;
  private final int timeoutMillis;
  private final ConcurrentLinkedDeque<Socket> idle = new ConcurrentLinkedDeque<>();
  private volatile Optional<Socket> watching = Optional.empty();
  private volatile Optional<Socket> locking = Optional.empty();
  private volatile boolean closed;

  /**
   * Creates an empty pool.
   *
   * @param timeout the time to wait for a response; zero for no limit
   */
  RecordConnections(int port, Duration timeout, Supplier<Optional<String>> password) {
    this.port = port;
    this.password = password;
    this.timeoutMillis = Math.toIntExact(timeout.toMillis());
  }

  /** A connection borrowed for one call. It returns to the pool only if the call got a response. */
  final class Borrowed implements AutoCloseable {
    private final Socket socket;
    private boolean reusable;

    private Borrowed(Socket socket) {
      this.socket = socket;
    }

    DataInputStream send(RequestWriter request) throws IOException {
      request.write(new RecordMessage()).sendTo(socket.getOutputStream());
      return new DataInputStream(socket.getInputStream());
    }

    void markReusable() {
      reusable = true;
    }

    @Override
    public void close() throws IOException {
      if (reusable && !closed) {
        idle.push(socket);
      } else {
        socket.close();
      }
    }
  }

  Borrowed borrow() throws IOException {
    Socket kept = idle.poll();
    return new Borrowed(kept == null ? connect(timeoutMillis) : kept);
  }

  private Socket connect(int answerMillis) throws IOException {
    Socket socket = new Socket();
    try {
      socket.setTcpNoDelay(true);
      socket.setSoTimeout(answerMillis);
      socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), timeoutMillis);
      Optional<String> login = password.get();
      if (login.isPresent()) {
        new RecordMessage()
            .request(RecordServer.Request.LOGIN)
            .text(login.get())
            .sendTo(socket.getOutputStream());
        if (!new DataInputStream(socket.getInputStream()).readBoolean()) {
          socket.close();
          throw new StoreDeniedException("the password is wrong");
        }
      }
      return socket;
    } catch (IOException e) {
      socket.close();
      throw e;
    }
  }

  /**
   * Reports changes, and reconnects when the connection is lost.
   *
   * @param once whether to stop after the first change, which is a defect
   */
  void watch(Consumer<ElectionName> changed, Runnable subscribed, boolean once) {
    Thread thread = new Thread(() -> keepWatching(changed, subscribed, once), "record-watch");
    thread.setDaemon(true);
    thread.start();
  }

  private void keepWatching(Consumer<ElectionName> changed, Runnable subscribed, boolean once) {
    while (!closed) {
      try (Socket socket = connect(0)) {
        watching = Optional.of(socket);
        new RecordMessage().request(RecordServer.Request.WATCH).sendTo(socket.getOutputStream());
        DataInputStream in = new DataInputStream(socket.getInputStream());
        var _ = in.readBoolean();
        subscribed.run();
        while (!closed) {
          changed.accept(new ElectionName(in.readUTF()));
          if (once) {
            return;
          }
        }
      } catch (IOException _) {
        pause();
      }
    }
  }

  /** Holds a lock on a separate connection, and reconnects when that is lost. */
  void hold(long key, Runnable acquired, Runnable lost) {
    Thread thread = new Thread(() -> keepHolding(key, acquired, lost), "record-lock");
    thread.setDaemon(true);
    thread.start();
  }

  private void keepHolding(long key, Runnable acquired, Runnable lost) {
    while (!closed) {
      try (Socket socket = connect(0)) {
        locking = Optional.of(socket);
        new RecordMessage()
            .request(RecordServer.Request.LOCK)
            .number(key)
            .sendTo(socket.getOutputStream());
        DataInputStream in = new DataInputStream(socket.getInputStream());
        while (!closed && in.readBoolean()) {
          acquired.run();
        }
      } catch (IOException _) {
        lost.run();
        pause();
      }
    }
  }

  private static void pause() {
    try {
      TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  void close() {
    closed = true;
    watching.ifPresent(RecordConnections::close);
    locking.ifPresent(RecordConnections::close);
    idle.forEach(RecordConnections::close);
  }

  private static void close(Socket socket) {
    try {
      socket.close();
    } catch (IOException _) {
      // The socket is unusable either way.
    }
  }
}
