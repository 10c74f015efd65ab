package dev.incumbent.cluster.engine.rpc;

import dev.incumbent.cluster.tls.PlainPeerException;
import dev.incumbent.cluster.tls.TlsChannel;
import dev.incumbent.cluster.tls.TransportSecurity;
import dev.incumbent.cluster.wire.RefusalLog;
import dev.incumbent.threads.internal.Daemon;
import dev.incumbent.threads.internal.ThreadStarts;
import java.io.Closeable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.ReentrantLock;
import javax.net.ssl.SSLException;

/**
 * Sends calls to one peer over one connection, which is opened on demand and reopened after a
 * failure.
 *
 * <p>A call ends with its reply, the loss of the connection, or its timeout. If a call times out
 * and nothing has been received since it started, the connection is closed. It may be half-open, so
 * that anything sent on it would arrive late or never.
 *
 * <p>Errors: a call without a reply fails with an {@link IOException} or a {@link
 * TimeoutException}. Whether the peer received it is unknown.
 *
 * <p>Threads: any thread may {@link #call}. The request is written on the calling thread, and
 * interrupting that write breaks the connection. Calls complete on the connection's thread, or
 * after a timeout on the timer's. Neither must be blocked.
 */
final class PeerLine implements Closeable {

  private static final System.Logger LOG = System.getLogger(PeerLine.class.getName());

  private static final RefusalLog REFUSALS = new RefusalLog(LOG);

  /** Without it, each heartbeat to a peer that rejects this node would cost both a handshake. */
  static final long REJECTED_PAUSE_MILLIS = 500;

  /** The peer's address and the connection settings. */
  record Endpoint(
      String host, int port, int connectMillis, int maxBody, TransportSecurity security) {}

  /** The calling node and the peer's id. */
  record Pair(PeerIdentity self, String peer) {}

  private record Call(
      PeerFrame frame, long beganNanos, long endsNanos, CompletableFuture<byte[]> answer) {}

  private final Endpoint endpoint;
  private final Pair pair;
  private final Runnable onSilence;
  private final ScheduledExecutorService timer;
  private final Thread thread;
  private final ReentrantLock writing = new ReentrantLock();

  private final Object lock = new Object();
  private final Map<Long, Call> open = new LinkedHashMap<>();
  private Optional<PeerConnection> connected = Optional.empty();
  private Optional<SocketChannel> socket = Optional.empty();
  private boolean closed;
  private long lastCall;

  /** The time of the next timeout check. A timer for each call would cost a wake-up each. */
  private OptionalLong timeoutCheckNanos = OptionalLong.empty();

  private Optional<Future<?>> timeoutCheck = Optional.empty();

  /** Whether either side rejected the last handshake. Confined to the connection's thread. */
  private boolean rejected;

  private volatile long heardNanos = System.nanoTime();

  /**
   * @param timer runs the timeout checks
   * @param onSilence runs when the connection is closed because nothing was received on it
   */
  PeerLine(
      Endpoint endpoint,
      Pair pair,
      ThreadFactory threads,
      ScheduledExecutorService timer,
      Runnable onSilence) {
    this.endpoint = endpoint;
    this.pair = pair;
    this.timer = timer;
    this.onSilence = onSilence;
    this.thread = threads.newThread(Daemon.lasting(this::run));
    ThreadStarts.soon(thread::start);
  }

  CompletableFuture<byte[]> call(PeerFrame.Kind kind, byte[] body, long timeoutMillis) {
    long now = System.nanoTime();
    long ends = now + TimeUnit.MILLISECONDS.toNanos(timeoutMillis);
    Call call;
    Optional<PeerConnection> channel;
    synchronized (lock) {
      if (closed) {
        return CompletableFuture.failedFuture(new IOException("closed"));
      }
      PeerFrame frame = new PeerFrame(kind, ++lastCall, body);
      call = new Call(frame, now, ends, new CompletableFuture<>());
      open.put(frame.call(), call);
      scheduleTimeoutCheck(ends, now);
      channel = connected;
      lock.notifyAll();
    }
    channel.ifPresent(to -> write(to, call.frame()));
    return call.answer();
  }

  /** Ensures that a timeout check runs no later than the given time. */
  private void scheduleTimeoutCheck(long nanos, long now) {
    if (timeoutCheckNanos.isEmpty() || nanos - timeoutCheckNanos.getAsLong() < 0) {
      timeoutCheckNanos = OptionalLong.of(nanos);
      timeoutCheck.ifPresent(later -> later.cancel(false));
      timeoutCheck =
          Optional.of(timer.schedule(this::endOverdue, nanos - now, TimeUnit.NANOSECONDS));
    }
  }

  private void endOverdue() {
    List<Call> overdue = new ArrayList<>();
    synchronized (lock) {
      long now = System.nanoTime();
      timeoutCheckNanos = OptionalLong.empty();
      for (Call call : List.copyOf(open.values())) {
        if (call.endsNanos() - now > 0) {
          scheduleTimeoutCheck(call.endsNanos(), now);
        } else {
          open.remove(call.frame().call());
          overdue.add(call);
        }
      }
    }
    if (overdue.stream().anyMatch(call -> heardNanos - call.beganNanos() < 0)) {
      disconnect();
      onSilence.run();
    }
    overdue.forEach(call -> call.answer().completeExceptionally(new TimeoutException()));
  }

  private void write(PeerConnection connection, PeerFrame frame) {
    writing.lock();
    try {
      frame.writeTo(connection.out());
    } catch (IOException _) {
      PeerSockets.closeQuietly(connection.socket());
    } finally {
      writing.unlock();
    }
  }

  private void run() {
    try {
      while (awaitCall()) {
        try {
          try {
            converse(endpoint.security().hasTls());
          } catch (PlainPeerException _) {
            converse(false);
          }
        } catch (IOException | RuntimeException | Error e) {
          failOpen(e);
          if (rejected && endpoint.security().hasTls()) {
            pause();
          }
        }
      }
    } catch (InterruptedException _) {
      // Only close() interrupts.
    }
    failOpen(new IOException("closed"));
  }

  /** Uses one connection until it fails. */
  private void converse(boolean withTls) throws IOException {
    rejected = false;
    try (SocketChannel channel = SocketChannel.open()) {
      connect(channel);
      PeerConnection connection;
      try {
        connection =
            withTls ? secure(channel) : PeerConnection.plain(channel, ByteBuffer.allocate(0));
        greet(connection);
      } catch (SSLException e) {
        rejected = true;
        logRefusal(String.valueOf(e.getMessage()));
        throw e;
      }
      sendWaiting(connection);
      while (true) {
        answer(PeerFrame.read(connection.in(), endpoint.maxBody()));
      }
    }
  }

  private PeerConnection secure(SocketChannel channel) throws IOException {
    TlsChannel tls = endpoint.security().connect(channel, _ -> PeerSockets.closeQuietly(channel));
    heardNanos = System.nanoTime();
    return PeerConnection.of(channel, tls);
  }

  private void logRefusal(String why) {
    REFUSALS.warn(
        "The handshake with the peer at %s:%s failed: %s"
            .formatted(endpoint.host(), endpoint.port(), why));
  }

  private void pause() throws InterruptedException {
    long endNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(REJECTED_PAUSE_MILLIS);
    synchronized (lock) {
      while (!closed && endNanos - System.nanoTime() > 0) {
        TimeUnit.NANOSECONDS.timedWait(lock, endNanos - System.nanoTime());
      }
    }
  }

  private boolean awaitCall() throws InterruptedException {
    synchronized (lock) {
      while (!closed && open.isEmpty()) {
        lock.wait();
      }
      return !closed;
    }
  }

  private void connect(SocketChannel channel) throws IOException {
    synchronized (lock) {
      if (closed) {
        throw new IOException("closed");
      }
      socket = Optional.of(channel);
    }
    PeerSockets.prepare(channel);
    channel
        .socket()
        .connect(new InetSocketAddress(endpoint.host(), endpoint.port()), endpoint.connectMillis());
  }

  /** Exchanges hellos, so that no request is sent to the wrong node. */
  private void greet(PeerConnection connection) throws IOException {
    write(connection, pair.self().helloTo(pair.peer()).frame());
    PeerFrame answer = PeerFrame.read(connection.in(), PeerFrame.MAX_HELLO);
    try {
      if (answer.kind() == PeerFrame.Kind.FAILURE) {
        throw new IOException(answer.text());
      }
      pair.self().requireAnswer(PeerHello.read(answer), pair.peer());
    } catch (IOException e) {
      rejected = true;
      logRefusal(String.valueOf(e.getMessage()));
      throw e;
    }
  }

  private void sendWaiting(PeerConnection channel) {
    List<Call> waiting;
    synchronized (lock) {
      connected = Optional.of(channel);
      waiting = List.copyOf(open.values());
    }
    waiting.forEach(call -> write(channel, call.frame()));
  }

  private void answer(PeerFrame frame) throws IOException {
    heardNanos = System.nanoTime();
    Optional<Call> call;
    synchronized (lock) {
      call = Optional.ofNullable(open.remove(frame.call()));
    }
    switch (frame.kind()) {
      case REPLY -> call.ifPresent(asked -> asked.answer().complete(frame.body()));
      case FAILURE -> {
        if (frame.call() == PeerFrame.NO_CALL) {
          throw new IOException(frame.text());
        }
        call.ifPresent(
            asked -> asked.answer().completeExceptionally(new IOException(frame.text())));
      }
      default -> throw new IOException("expected a reply, but received " + frame.kind());
    }
  }

  private void failOpen(Throwable why) {
    LOG.log(System.Logger.Level.DEBUG, "Connection to {0}: {1}", endpoint, why);
    List<Call> failed;
    synchronized (lock) {
      connected = Optional.empty();
      socket = Optional.empty();
      failed = new ArrayList<>(open.values());
      open.clear();
    }
    IOException failure =
        new IOException(endpoint.host() + ":" + endpoint.port() + ": " + why.getMessage(), why);
    failed.forEach(call -> call.answer().completeExceptionally(failure));
  }

  /** Closes the current connection, if any, which fails all pending calls. */
  void disconnect() {
    Optional<SocketChannel> given;
    synchronized (lock) {
      given = socket;
    }
    given.ifPresent(PeerSockets::closeQuietly);
  }

  @Override
  public void close() {
    synchronized (lock) {
      closed = true;
      timeoutCheck.ifPresent(later -> later.cancel(false));
      lock.notifyAll();
    }
    disconnect();
  }
}
