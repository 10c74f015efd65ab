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

/** A client's connections: one for each call under way, kept for the next, and one that watches. */
final class RecordConnections {
  private static final int RETRY_MILLIS = 20;

  /** Writes a request. */
  interface Asking {
    RecordWire write(RecordWire wire) throws IOException;
  }

  private final int port;
  private final Supplier<Optional<String>> password;
  private final int timeoutMillis;
  private final ConcurrentLinkedDeque<Socket> idle = new ConcurrentLinkedDeque<>();
  private volatile Optional<Socket> watching = Optional.empty();
  private volatile Optional<Socket> locking = Optional.empty();
  private volatile boolean closed;

  /**
   * @param timeout of an answer; zero for none
   */
  RecordConnections(int port, Duration timeout, Supplier<Optional<String>> password) {
    this.port = port;
    this.password = password;
    this.timeoutMillis = Math.toIntExact(timeout.toMillis());
  }

  /** One connection for one call: closed after it, unless the call was answered. */
  final class Lent implements AutoCloseable {
    private final Socket socket;
    private boolean good;

    private Lent(Socket socket) {
      this.socket = socket;
    }

    DataInputStream ask(Asking request) throws IOException {
      request.write(new RecordWire()).sendTo(socket.getOutputStream());
      return new DataInputStream(socket.getInputStream());
    }

    void isGood() {
      good = true;
    }

    @Override
    public void close() throws IOException {
      if (good && !closed) {
        idle.push(socket);
      } else {
        socket.close();
      }
    }
  }

  Lent lend() throws IOException {
    Socket kept = idle.poll();
    return new Lent(kept == null ? connect(timeoutMillis) : kept);
  }

  private Socket connect(int answerMillis) throws IOException {
    Socket socket = new Socket();
    try {
      socket.setTcpNoDelay(true);
      socket.setSoTimeout(answerMillis);
      socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), timeoutMillis);
      Optional<String> login = password.get();
      if (login.isPresent()) {
        new RecordWire()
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
   * Tells changes, and connects again when the connection is lost.
   *
   * @param once a liar's: the first only
   */
  void watch(Consumer<ElectionName> changed, boolean once) {
    Thread thread = new Thread(() -> keepWatching(changed, once), "record-watch");
    thread.setDaemon(true);
    thread.start();
  }

  private void keepWatching(Consumer<ElectionName> changed, boolean once) {
    while (!closed) {
      try (Socket socket = connect(0)) {
        watching = Optional.of(socket);
        new RecordWire().request(RecordServer.Request.WATCH).sendTo(socket.getOutputStream());
        DataInputStream in = new DataInputStream(socket.getInputStream());
        while (!closed) {
          changed.accept(new ElectionName(in.readUTF()));
          if (once) {
            return;
          }
        }
      } catch (IOException e) {
        pause();
      }
    }
  }

  /** Holds a lock on a connection of its own, and connects again when that is lost. */
  void hold(long key, Runnable acquired, Runnable lost) {
    Thread thread = new Thread(() -> keepHolding(key, acquired, lost), "record-lock");
    thread.setDaemon(true);
    thread.start();
  }

  private void keepHolding(long key, Runnable acquired, Runnable lost) {
    while (!closed) {
      try (Socket socket = connect(0)) {
        locking = Optional.of(socket);
        new RecordWire()
            .request(RecordServer.Request.LOCK)
            .number(key)
            .sendTo(socket.getOutputStream());
        DataInputStream in = new DataInputStream(socket.getInputStream());
        while (!closed && in.readBoolean()) {
          acquired.run();
        }
      } catch (IOException e) {
        lost.run();
        pause();
      }
    }
  }

  private static void pause() {
    try {
      TimeUnit.MILLISECONDS.sleep(RETRY_MILLIS);
    } catch (InterruptedException e) {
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
    } catch (IOException e) {
      // It is gone all the same.
    }
  }
}
