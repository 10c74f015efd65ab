package dev.incumbent.kit.fence;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.Fence;
import dev.incumbent.kit.fence.FenceUnderTest.Step;
import dev.incumbent.kit.fence.FenceUnderTest.Write;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;

/** Many writers racing a claim: none may write after the claim, or starve it. */
abstract class RaceChecks extends ValidLeaderChecks {
  private static final int WRITERS = 8;
  private static final long BUSY_MILLIS = 50;

  /** Under repeated takeovers, no write is applied after the next claim has returned. */
  @Test
  public final void s3_noWriteIsLateInARaceWithAMovingClaim(TestReporter reporter)
      throws Exception {
    Race race = new Race(scope()::write);
    do {
      Round round = race.next();
      round.writers().assertNoLateWrite(round.atTheClaim(), round.atTheEnd());
    } while (race.isYoungerThan(scope().raceLength()));
    reporter.publishEntry("claims without a late write", Integer.toString(race.rounds));
  }

  /** The control: a race that finds nothing in a broken fence proves nothing about a real one. */
  @Test
  public final void s3_raceFindsALateWriteWhenTheCheckIsSplit() throws Exception {
    Race race = new Race(required(scope().splitWrite(), "without a control for its race"));
    boolean found;
    do {
      Round round = race.next();
      found = round.writers().hasLateWrite(round.atTheClaim(), round.atTheEnd());
    } while (!found
        && (race.isYoungerThan(scope().raceLength()) || race.isYoungerThan(scope().patience())));
    assertThat(found).as("a late write of the control, in %s claims", race.rounds).isTrue();
  }

  @Test
  public final void l1_claimSucceedsAgainstABusyFormerLeader() throws Exception {
    int count = required(scope().busyWriters(), "that declares no busy writers");
    Claim old = claimed();
    halfWrite(old, "first").run();
    AtomicBoolean stopped = new AtomicBoolean();
    List<Future<?>> writers = new ArrayList<>();
    Set<String> atTheClaim;
    try {
      for (int i = 1; i <= count; i++) {
        String prefix = "busy writer " + i + " write ";
        CompletableFuture<Void> busy = new CompletableFuture<>();
        writers.add(runAsync(() -> keepWriting(old, prefix, busy, stopped)));
        await("a check of the current leader's write", busy);
      }
      await("a claim against " + count + " busy writers", runAsync(this::claimed));
      atTheClaim = scope().effects();
    } finally {
      stopped.set(true);
    }
    for (Future<?> writer : writers) {
      await("a busy writer", writer);
    }
    assertThat(scope().effects()).as("the effects after the claim").isEqualTo(atTheClaim);
  }

  private void keepWriting(
      Claim writer, String prefix, CompletableFuture<Void> busy, AtomicBoolean stopped)
      throws InterruptedException {
    for (int i = 1; !stopped.get(); i++) {
      try {
        Step half = halfWrite(writer, prefix + i);
        busy.complete(null);
        Thread.sleep(ThreadLocalRandom.current().nextLong(BUSY_MILLIS, 10 * BUSY_MILLIS));
        half.run();
      } catch (Exception e) {
        busy.completeExceptionally(e);
        Thread.sleep(BUSY_MILLIS);
      }
    }
  }

  private record Round(RacingWriters writers, Set<String> atTheClaim, Set<String> atTheEnd) {}

  /** Each round starts the writers of the current grant, and claims while they write. */
  private final class Race {
    private final Write write;
    private final long startNanos = System.nanoTime();
    private Fence handle;
    private Claim current;
    private int rounds;

    Race(Write write) throws Exception {
      this.write = write;
      handle = scope().open();
      current = granted();
      handle.claim(current);
    }

    boolean isYoungerThan(Duration age) {
      return System.nanoTime() - startNanos < age.toNanos();
    }

    Round next() throws Exception {
      scope().clear();
      RacingWriters writers =
          new RacingWriters(RaceChecks.this, write, current, "round " + ++rounds + " of");
      Fence next = scope().open();
      CompletableFuture<Set<String>> atTheClaim = new CompletableFuture<>();
      Claim successor;
      try {
        for (int i = 1; i <= WRITERS; i++) {
          writers.start(i);
        }
        writers.awaitFirstWrites();
        successor = granted();
        // One thread claims and reads, because a late write can follow within microseconds.
        await(
            "a claim against " + WRITERS + " writers",
            runAsync(() -> {
              next.claim(successor);
              atTheClaim.complete(scope().effects());
            }));
      } finally {
        writers.stop();
      }
      writers.awaitAll();
      handle.release(current.grant());
      handle = next;
      current = successor;
      return new Round(writers, atTheClaim.join(), scope().effects());
    }
  }
}
