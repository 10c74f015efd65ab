package dev.incumbent.locks;

import static dev.incumbent.locks.LockFixture.LONG;
import static org.assertj.core.api.SoftAssertions.assertSoftly;

import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.Fence;
import dev.incumbent.kit.store.MemoryRecords;
import dev.incumbent.locks.LockFixture.Call;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.testing.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Callers that arrive at a fixed rate on fresh keys, whether or not earlier ones have finished. The
 * group is wide, and has the default lease.
 */
final class ArrivalRun implements Fence, AutoCloseable {
  private static final long INTERVAL_NANOS = 10_000_000;
  private static final Duration WAIT = Duration.ofMillis(700);

  /** The limit of K-13. */
  private static final int CAMPAIGNS = 64;

  /** Those of two sessions, their store calls and timers. */
  private static final int OTHER_THREADS = 40;

  enum Trouble {
    STALL,
    /** Even a lone acquisition takes longer than the wait. */
    SLOW_STORE,
    /** Three times the load that the store can serve, at three calls for each acquisition. */
    OVERLOADED_STORE,
    OVERLOADED_FENCE
  }

  private final Set<Thread> before = Thread.getAllStackTraces().keySet();
  private final MemoryRecords records = new MemoryRecords();
  private final StressReplica replica = new StressReplica(records, "one", ClientConfig.of("one"));
  private final StressChecker checker = new StressChecker();
  private final Locks orders = replica.locks("orders").wide().fencedBy(this, checker).build();
  private final Semaphore fence = new Semaphore(1, true);
  private final AtomicInteger bodies = new AtomicInteger();
  private final Random keys;
  private volatile long claimMillis;

  ArrivalRun(long seed) {
    keys = new Random(seed);
  }

  void run(Trouble trouble, int callers) throws Exception {
    orders.call("before", LONG, _ -> bodies.incrementAndGet());
    switch (trouble) {
      case STALL -> replica.store.cut();
      case SLOW_STORE -> replica.store.slow(Duration.ofMillis(400));
      case OVERLOADED_STORE -> replica.serviceMillis = 10;
      case OVERLOADED_FENCE -> claimMillis = 30;
    }
    arrive(callers);
    long queued = countQueued();
    long threads = countThreads();

    replica.store.mend();
    replica.store.slow(Duration.ZERO);
    replica.serviceMillis = 0;
    claimMillis = 0;
    orders.call("after", LONG, _ -> bodies.incrementAndGet());
    Await.until("no campaign is left", () -> countQueued() == 0);
    Await.until("no key is held", () -> replica.store.listHeld("", "", 1, true).isEmpty());

    long wasted = countGrants() - bodies.get();
    String run = "%s, %d callers, %s served".formatted(trouble, callers, bodies);
    System.out.printf("%s: %d wasted, %d queued, %d threads%n", run, wasted, queued, threads);
    assertSoftly(softly -> {
      softly.assertThat(wasted).as("wasted grants: " + run).isLessThanOrEqualTo(2 * CAMPAIGNS);
      softly.assertThat(queued).as("queued campaigns: " + run).isLessThanOrEqualTo(CAMPAIGNS);
      softly.assertThat(threads).as("threads: " + run).isLessThan(CAMPAIGNS + OTHER_THREADS);
    });
  }

  private void arrive(int callers) throws Exception {
    List<Call<?>> calls = new ArrayList<>();
    long startNanos = System.nanoTime();
    while (calls.size() < callers) {
      TimeUnit.NANOSECONDS.sleep(startNanos + calls.size() * INTERVAL_NANOS - System.nanoTime());
      long key = keys.nextLong();
      calls.add(LockFixture.start(() -> call(key)));
    }
    for (Call<?> call : calls) {
      call.answer();
    }
  }

  private Object call(long key) throws InterruptedException {
    try {
      return orders.call(
          key,
          WAIT,
          lock -> {
            checker.entered(lock);
            return bodies.incrementAndGet();
          });
    } catch (LockTimeoutException | LockExpiredException e) {
      return e;
    }
  }

  private long countQueued() {
    return LockQueue.count(replica.incumbent.coordinator());
  }

  /** Each election's tokens start at 1. */
  private long countGrants() {
    return replica.touched.stream()
        .flatMap(it -> records.read(it).stream())
        .mapToLong(it -> it.token())
        .sum();
  }

  private long countThreads() {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(it -> !before.contains(it) && it.getName().startsWith("incumbent"))
        .count();
  }

  @Override
  public String name() {
    return "serial";
  }

  @Override
  public boolean hasScopePerElection() {
    return true;
  }

  @Override
  public void claim(Claim claim) throws InterruptedException {
    fence.acquire();
    try {
      Thread.sleep(claimMillis);
    } finally {
      fence.release();
    }
  }

  @Override
  public void close() {
    replica.close();
  }
}
