package dev.incumbent.cluster.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("cluster")
@Timeout(30)
class NodeLoopTest {
  private final CompletableFuture<Throwable> failure = new CompletableFuture<>();
  private final NodeLoop loop = new NodeLoop("test-loop", System::nanoTime, failure::complete);

  @AfterEach
  void close() {
    loop.close();
  }

  private void awaitTasks() throws InterruptedException {
    CountDownLatch latch = new CountDownLatch(1);
    loop.execute(latch::countDown);
    assertThat(latch.await(20, TimeUnit.SECONDS)).isTrue();
  }

  @Test
  void runsTasksInTheirOrderOnOneThread() throws Exception {
    List<String> ran = new CopyOnWriteArrayList<>();
    for (int i = 0; i < 100; i++) {
      String task = "task " + i;
      loop.execute(() -> ran.add(Thread.currentThread().getName() + " " + task));
    }
    loop.start();
    awaitTasks();
    assertThat(ran)
        .containsExactlyElementsOf(
            IntStream.range(0, 100).mapToObj(i -> "test-loop task " + i).toList());
  }

  @Test
  void runsTimersByTheirTimeAndNotTheCancelledOnes() throws Exception {
    List<String> ran = new CopyOnWriteArrayList<>();
    CountDownLatch last = new CountDownLatch(1);
    loop.execute(() -> {
      long now = loop.now();
      loop.at(now + 30_000_000, last::countDown);
      loop.at(now + 20_000_000, () -> ran.add("second"));
      loop.at(now + 10_000_000, () -> ran.add("first"));
      loop.cancel(loop.at(now + 15_000_000, () -> ran.add("cancelled")));
    });
    loop.start();
    assertThat(last.await(20, TimeUnit.SECONDS)).isTrue();
    assertThat(ran).containsExactly("first", "second");
  }

  @Test
  void leavesRoomForTasksBesideATimerThatIsAlwaysDue() throws Exception {
    loop.execute(() -> dueAgain(0));
    loop.start();
    awaitTasks();
    awaitTasks();
  }

  private void dueAgain(int times) {
    loop.at(loop.now(), () -> dueAgain(times + 1));
  }

  @Test
  void endsAndReportsWhenATaskThrows() throws Exception {
    IllegalStateException thrown = new IllegalStateException("x");
    loop.execute(() -> {
      throw thrown;
    });
    loop.start();
    assertThat(failure.get(20, TimeUnit.SECONDS)).isSameAs(thrown);
    loop.execute(() -> {});
    assertThat(loop.depth()).isZero();
  }

  @Test
  void runsOnTheDeliveringThreadWhenTheLoopIsIdle() throws Exception {
    loop.start();
    awaitTasks();
    List<String> ran = new CopyOnWriteArrayList<>();
    for (int i = 0; i < 5_000 && !ran.contains(Thread.currentThread().getName()); i++) {
      // The loop's own thread may still be about to rest.
      LockSupport.parkNanos(1_000_000);
      loop.arrived(() -> ran.add(Thread.currentThread().getName()));
    }
    assertThat(ran).contains(Thread.currentThread().getName());
  }

  /** Whoever takes them: no two tasks at a time, none lost, and each thread's in order. */
  @Test
  void runsOneAtATimeWhatArrivesOnManyThreads() throws Exception {
    loop.start();
    Turns turns = new Turns(4 * 20_000);
    for (int number = 0; number < 4; number++) {
      int me = number;
      Consumer<Runnable> hand = me == 0 ? loop::execute : loop::arrived;
      new Thread(
              () -> IntStream.range(0, 20_000).forEach(i -> hand.accept(() -> turns.take(me, i))))
          .start();
    }
    assertThat(turns.left.await(20, TimeUnit.SECONDS)).isTrue();
    assertThat(turns.faults).hasValue(0);
  }

  private static final class Turns {
    private final int[] last = {-1, -1, -1, -1};
    private final AtomicInteger inside = new AtomicInteger();
    private final AtomicInteger faults = new AtomicInteger();
    private final CountDownLatch left;

    Turns(int count) {
      left = new CountDownLatch(count);
    }

    void take(int thread, int task) {
      if (inside.incrementAndGet() != 1 || last[thread] != task - 1) {
        faults.incrementAndGet();
      }
      last[thread] = task;
      inside.decrementAndGet();
      left.countDown();
    }
  }

  /** The loop's own thread sleeps for longer than that. */
  @Test
  void keepsATimerThatWasSetByAnotherThread() throws Exception {
    loop.start();
    awaitTasks();
    CountDownLatch rung = new CountDownLatch(1);
    loop.arrived(() -> loop.at(loop.now() + 20_000_000, rung::countDown));
    assertThat(rung.await(20, TimeUnit.SECONDS)).isTrue();
  }

  @Test
  void canBeClosedByItsOwnTask() throws Exception {
    CountDownLatch closed = new CountDownLatch(1);
    loop.execute(() -> {
      loop.close();
      closed.countDown();
    });
    loop.start();
    assertThat(closed.await(20, TimeUnit.SECONDS)).isTrue();
  }
}
