package dev.incumbent.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.core.protocol.ClientMessage;
import dev.incumbent.core.protocol.ServerMessage;
import dev.incumbent.core.session.ClientEvent;
import dev.incumbent.core.session.ClientSettings;
import dev.incumbent.lease.LeaseTimings;
import dev.incumbent.testing.Await;
import dev.incumbent.threads.internal.Daemon;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class SerialLoopTest {
  private static final int THREADS = 4;
  private static final int EVENTS = 20_000;

  private final Silence transport = new Silence();
  private final SessionClient client =
      SessionClient.start(
          new ClientSettings(
              LeaseTimings.ofTtl(Duration.ofSeconds(5)),
              "test",
              List.of("nobody:1"),
              OptionalLong.empty(),
              OptionalLong.empty()),
          Clocks.ofSystem(),
          new Random(1)::nextLong,
          transport::toldTo);

  @AfterEach
  void close() {
    client.close();
  }

  @Test
  void forgetsNothingThatArrivesWhileAnotherThreadLetsGo() throws Exception {
    List<Thread> threads = new ArrayList<>();
    for (int i = 0; i < THREADS; i++) {
      threads.add(Daemon.thread("test-" + i, () -> transport.arrive(EVENTS)));
    }

    threads.forEach(Thread::start);
    for (Thread thread : threads) {
      thread.join();
    }

    Await.until("all is taken", () -> transport.taken.get() == THREADS * EVENTS);
  }

  @Test
  void takesWhatArrivesOnTheThreadOnWhichItArrived() {
    transport.receiver = Thread.currentThread();

    Await.until(
        "it is taken here",
        () -> {
          transport.arrive(1);
          return transport.takenByReceiver.get() > 0;
        });

    assertThat(transport.taken).hasPositiveValue();
  }

  @Test
  void continuesAfterATurnThrows() {
    Timed timed = new Timed();
    SerialLoop<String> loop = new SerialLoop<>(timed, Clocks.ofSystem());
    loop.start("test-loop", "throw");
    loop.tell("next");
    Await.until("the next is taken", () -> timed.taken.contains("next"));
    loop.tell("end");
    Await.until("its thread has ended", () -> timed.ended);
  }

  @Test
  void wakesAtATimeThatAnotherThreadsTurnHasSet() {
    Timed timed = new Timed();
    SerialLoop<String> loop = new SerialLoop<>(timed, Clocks.ofSystem());
    loop.start("test-loop", "first");
    Await.until("the first is taken", () -> timed.taken.contains("first"));
    loop.tell("wake soon");
    Await.until("it has woken", () -> timed.taken.contains("woken"));
    loop.tell("end");
    Await.until("its thread has ended", () -> timed.ended);
  }

  @Test
  void handlesNoEventAfterAnOutOfMemoryErrorAndRepeatsAFailedAbort() {
    Timed timed = new Timed();
    SerialLoop<String> loop = new SerialLoop<>(timed, Clocks.ofSystem());
    loop.start("test-loop", "out of memory");
    loop.tell("next");

    Await.until("its thread has ended", () -> timed.ended);

    assertThat(timed.taken).containsExactly("out of memory");
  }

  @Test
  void aVirtualThreadTakesATurnOnlyAfterTheLoopsThreadHasEnded() throws Exception {
    Timed timed = new Timed();
    SerialLoop<String> loop = new SerialLoop<>(timed, Clocks.ofSystem());
    Executor virtual = Thread::startVirtualThread;

    CompletableFuture.runAsync(() -> loop.tell("queued"), virtual).get();
    assertThat(timed.taken).isEmpty();

    loop.start("test-loop", "first");
    CompletableFuture.runAsync(() -> loop.tell("end"), virtual).get();
    Await.until("its thread has ended", () -> timed.ended);
    CompletableFuture.runAsync(() -> loop.tell("late"), virtual).get();

    assertThat(timed.taken).containsExactly("queued", "first", "end", "late");
  }

  /** Takes what it is told, and does what that says. */
  private static final class Timed implements SerialLoop.Handler<String> {
    private final Queue<String> taken = new ConcurrentLinkedQueue<>();
    private volatile boolean over;
    private volatile boolean ended;
    private int aborts;
    private OptionalLong wakeAt = OptionalLong.empty();

    @Override
    public void take(String event) {
      taken.add(event);
      switch (event) {
        case "throw" -> throw new IllegalStateException("as it was told");
        case "out of memory" -> throw new OutOfMemoryError("injected");
        case "wake soon" -> wakeAt = OptionalLong.of(System.nanoTime() + 20_000_000);
        case "end" -> over = true;
        default -> {}
      }
    }

    @Override
    public void abort(OutOfMemoryError cause) {
      if (++aborts < 3) {
        throw cause;
      }
      over = true;
    }

    @Override
    public void wake() {
      wakeAt = OptionalLong.empty();
      taken.add("woken");
    }

    @Override
    public OptionalLong wakeAtNanos() {
      return wakeAt;
    }

    @Override
    public boolean isOver() {
      return over;
    }

    @Override
    public void ended() {
      ended = true;
    }
  }

  /** A transport to nowhere, which counts what the protocol is done with. */
  private static final class Silence implements Transport {
    private final AtomicInteger taken = new AtomicInteger();
    private final AtomicInteger takenByReceiver = new AtomicInteger();
    private volatile Thread receiver = Thread.currentThread();
    private volatile Consumer<ClientEvent> tell = _ -> {};

    Transport toldTo(Consumer<ClientEvent> consumer) {
      tell = consumer;
      return this;
    }

    void arrive(int events) {
      for (int i = 0; i < events; i++) {
        tell.accept(new ClientEvent.Received(0, new ServerMessage.Moving()));
      }
    }

    @Override
    public void connect(long connection, String address) {}

    @Override
    public void send(long connection, ClientMessage message) {}

    @Override
    public void taken(long connection) {
      taken.incrementAndGet();
      if (Thread.currentThread() == receiver) {
        takenByReceiver.incrementAndGet();
      }
    }

    @Override
    public void disconnect(long connection) {}
  }
}
