package dev.incumbent.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.threads.internal.Daemon;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
final class DaemonPoolTest {
  private final List<Thread> threads = new CopyOnWriteArrayList<>();

  private Thread thread(Runnable work) {
    Thread thread = Daemon.thread("test-pool", work);
    threads.add(thread);
    return thread;
  }

  @Test
  void reusesAnIdleThread() throws Exception {
    ThreadPoolExecutor pool =
        Daemon.pool(8, Duration.ofMinutes(1), new LinkedBlockingQueue<>(), this::thread);

    for (int i = 1; i <= 20; i++) {
      pool.submit(() -> {}).get();
      while (pool.getCompletedTaskCount() < i) {
        Thread.yield();
      }
    }

    pool.shutdownNow();
    assertThat(threads).hasSize(1);
  }

  /** The JDK asks for a new thread's state under the lock that also guards the pool's size. */
  @Test
  void startsAThreadForATaskThatAnotherOvertakes() throws Exception {
    CountDownLatch running = new CountDownLatch(3);
    Runnable task =
        () -> {
          running.countDown();
          Uninterruptibles.quietly(running);
        };
    ThreadPoolExecutor pool = Daemon.pool(8, Thread::new);
    ThreadFactory threads = pool.getThreadFactory();
    Thread overtaken = new Thread(() -> pool.execute(task));
    pool.setThreadFactory(work ->
        new Thread(work) {
          @Override
          public State getState() {
            pool.setThreadFactory(threads);
            overtaken.start();
            while (overtaken.getState() != State.WAITING) {
              Thread.yield();
            }
            pool.execute(task);
            return super.getState();
          }
        });

    pool.execute(task);

    overtaken.join();
    assertThat(pool.getLargestPoolSize()).isEqualTo(3);
    pool.shutdown();
  }

  @Test
  void startsNoThreadForAPurgedTask() throws Exception {
    CountDownLatch purged = new CountDownLatch(1);
    ThreadPoolExecutor pool =
        Daemon.pool(1, Duration.ofMillis(1), new LinkedBlockingQueue<>(), this::thread);
    pool.execute(() -> Uninterruptibles.quietly(purged));
    pool.submit(() -> {}).cancel(true);

    pool.purge();

    purged.countDown();
    threads.getFirst().join();
    pool.shutdownNow();
    assertThat(threads).hasSize(1);
  }

  @Test
  void runsATaskThatArrivesWhileTheOnlyIdleThreadTimesOut() throws Exception {
    CountDownLatch timedOut = new CountDownLatch(1);
    CountDownLatch arrived = new CountDownLatch(1);
    CountDownLatch ran = new CountDownLatch(1);
    AtomicBoolean timesOut = new AtomicBoolean(true);
    LinkedBlockingQueue<Runnable> queue =
        new LinkedBlockingQueue<>() {
          @Override
          public Runnable poll(long time, TimeUnit unit) throws InterruptedException {
            if (!isEmpty() || !timesOut.getAndSet(false)) {
              return super.poll(time, unit);
            }
            timedOut.countDown();
            arrived.await();
            return null;
          }
        };
    ThreadPoolExecutor pool = Daemon.pool(2, Duration.ofMinutes(1), queue, this::thread);
    pool.execute(() -> Uninterruptibles.quietly(ran));
    pool.execute(() -> {});
    timedOut.await();

    pool.execute(ran::countDown);
    arrived.countDown();

    ran.await();
    pool.shutdownNow();
    assertThat(threads).hasSize(3);
  }
}
