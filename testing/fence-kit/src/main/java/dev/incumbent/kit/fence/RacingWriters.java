package dev.incumbent.kit.fence;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.error.IncumbentException;
import dev.incumbent.fencing.Claim;
import dev.incumbent.kit.fence.FenceUnderTest.Write;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/**
 * Threads that write under one grant, one effect after another, until they are rejected.
 *
 * <p>Threads: called by the check's thread; starts one thread per writer.
 */
final class RacingWriters {
  /** Far more writes than any store applies before the claim that ends the race. */
  private static final int MAX_WRITES = 100_000;

  /** The pause between writes, so that a claim is not starved on a store whose locks are unfair. */
  private static final long PACE_NANOS = 200_000;

  private static final long IN_FLIGHT_WAIT_NANOS = 20_000_000;

  private final FenceFixture fixture;
  private final Write write;
  private final Claim writer;
  private final String prefix;
  private final Set<String> acknowledged = new ConcurrentSkipListSet<>();
  private final Set<String> rejected = new ConcurrentSkipListSet<>();
  private final AtomicInteger inFlight = new AtomicInteger();
  private final CountDownLatch firstWrites = new CountDownLatch(3);
  private final List<Future<?>> threads = new ArrayList<>();
  private volatile boolean stopped;

  RacingWriters(FenceFixture fixture, Write write, Claim writer, String prefix) {
    this.fixture = fixture;
    this.write = write;
    this.writer = writer;
    this.prefix = prefix;
  }

  void start(int number) {
    threads.add(
        FenceFixture.runAsync(() -> writeUntilRejected(prefix + " writer " + number + " write ")));
  }

  /**
   * Waits until a few writes are acknowledged and, unless writes are instant, another is in flight.
   */
  void awaitFirstWrites() throws InterruptedException {
    assertThat(firstWrites.await(fixture.scope().patience().toMillis(), TimeUnit.MILLISECONDS))
        .as("the current leader writes")
        .isTrue();
    long end = System.nanoTime() + IN_FLIGHT_WAIT_NANOS;
    while (inFlight.get() == 0 && end - System.nanoTime() > 0) {
      Thread.onSpinWait();
    }
  }

  /** Lets each writer finish its current write, and start no other. */
  void stop() {
    stopped = true;
  }

  boolean hasLateWrite(Set<String> atTheClaim, Set<String> atTheEnd) {
    return !atTheClaim.containsAll(ownEffects(atTheEnd));
  }

  void awaitAll() throws Exception {
    for (Future<?> thread : threads) {
      fixture.await("a writer that the claim made stale", thread);
    }
  }

  void assertNoLateWrite(Set<String> atTheClaim, Set<String> atTheEnd) throws Exception {
    assertThat(ownEffects(atTheEnd))
        .as("the former leader's writes at the end, compared with those at the claim")
        .isEqualTo(ownEffects(atTheClaim));
    assertThat(atTheEnd).as("acknowledged writes").containsAll(acknowledged);
    assertThat(atTheEnd).as("rejected writes").noneMatch(rejected::contains);
    FenceFixture.assertStale(
        "a write of the former leader after the race",
        () -> fixture.write(writer, prefix + " afterwards"));
  }

  private Set<String> ownEffects(Set<String> effects) {
    Set<String> ownEffects = new ConcurrentSkipListSet<>(effects);
    ownEffects.removeIf(effect -> !effect.startsWith(prefix));
    return ownEffects;
  }

  private void writeUntilRejected(String effectPrefix) {
    for (int i = 1; i <= MAX_WRITES; i++) {
      if (stopped) {
        return;
      }
      String effect = effectPrefix + i;
      inFlight.incrementAndGet();
      try {
        write.write(writer, effect);
        acknowledged.add(effect);
        firstWrites.countDown();
      } catch (IncumbentException e) {
        if (e.code().surelyNotApplied()) {
          rejected.add(effect);
        }
        return;
      } catch (Exception _) {
        // The store's own error: the outcome of this write is unknown.
        return;
      } finally {
        inFlight.decrementAndGet();
      }
      LockSupport.parkNanos(PACE_NANOS);
    }
    throw new AssertionError("a stale writer was never rejected");
  }
}
