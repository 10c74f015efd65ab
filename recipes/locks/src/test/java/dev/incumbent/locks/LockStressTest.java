package dev.incumbent.locks;

import static dev.incumbent.locks.LockFixture.LONG;
import static dev.incumbent.locks.LockFixture.start;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.kit.store.MemoryRecords;
import dev.incumbent.locks.LockFixture.Call;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.testing.Await;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Checks K-1 to K-13 on the real classes and threads. {@code -Dlocks.seed} is the first seed, and
 * {@code -Dlocks.rounds} the number of rounds of four seeds, which cover both widths in both kinds
 * of session.
 */
@Tag("client")
@Tag("ci")
@Isolated
class LockStressTest {
  private static final long FIRST_SEED = Long.getLong("locks.seed", 1);
  private static final int SEEDS_PER_ROUND = 4;

  @Test
  void keepsItsRulesUnderFaultsAndLeavesNothingBehind() {
    Set<Thread> before = Thread.getAllStackTraces().keySet();
    for (long round = 0; round < Long.getLong("locks.rounds", 1); round++) {
      long first = FIRST_SEED + round * SEEDS_PER_ROUND;
      Map<Long, Call<?>> runs = new TreeMap<>();
      LongStream.range(first, first + SEEDS_PER_ROUND)
          .forEach(it -> runs.put(it, start(() -> run(it))));
      runs.forEach((seed, run) ->
          assertThatCode(run.result()::join).as("seed %d", seed).doesNotThrowAnyException());
    }

    // A timer's thread lives as long as it has a task.
    Await.until(() -> threadsSince(before) + " have ended", () -> threadsSince(before).isEmpty());
  }

  private static long run(long seed) throws Exception {
    try (StressRun run = new StressRun(seed)) {
      run.run();
      return seed;
    }
  }

  private static List<String> threadsSince(Set<Thread> before) {
    return Thread.getAllStackTraces().keySet().stream()
        .filter(it -> !before.contains(it) || it.getName().startsWith("incumbent-lock"))
        .map(Thread::getName)
        .filter(it -> it.startsWith("incumbent"))
        .toList();
  }

  /** The bounds are the same for ten times the callers. */
  @ParameterizedTest
  @EnumSource
  void l8_callersThatKeepArrivingLeaveBoundedWork(ArrivalRun.Trouble trouble) throws Exception {
    for (int callers : List.of(60, 600)) {
      try (ArrivalRun run = new ArrivalRun(FIRST_SEED)) {
        run.run(trouble, callers);
      }
    }
  }

  /** The callers differ in everything that could replace the candidacy or change its metadata. */
  @Test
  void k10_callersThatTimeOutAddNoWorkForTheStore() throws Exception {
    MemoryRecords records = new MemoryRecords();
    ClientConfig config = ClientConfig.of("test").withDefaultTtl(LONG.dividedBy(2));
    try (StressReplica holder = new StressReplica(records, "holder", config);
        StressReplica waiter = new StressReplica(records, "waiter", config)) {
      Locks held = holder.locks("orders").lease(LONG).build();
      Locks plain = waiter.locks("orders").lease(LONG).build();
      Locks limited = waiter.locks("orders").lease(LONG).maxHold(LONG).build();
      plain.call(2, LONG, lock -> lock);
      LockBody<Object, Exception> body =
          lock -> {
            timeOut(List.of(plain), 1, 1);
            Await.until(() -> !holder.view(lock.election()).queue().isEmpty());
            waiter.writes.set(0);
            waiter.reads.set(0);
            timeOut(List.of(plain, limited), 1, 300);
            assertThat(waiter.writes).as("writes for 300 callers").hasValueLessThan(3);
            assertThat(waiter.reads).as("polls, beside 300 callers").hasValueLessThan(100);
            timeOut(List.of(plain), 0, 100);
            return assertThat(waiter.writes).as("writes, with waits of zero").hasValueLessThan(3);
          };
      held.call(1, LONG, body);
    }
  }

  private static void timeOut(List<Locks> groups, int minWaitMillis, int callers) {
    Random random = new Random(FIRST_SEED);
    long neighbour = LockFixture.neighbourOf(groups.getFirst(), 1);
    for (int i = 0; i < callers; i++) {
      Locks locks = groups.get(random.nextInt(groups.size()));
      long key = random.nextBoolean() ? 1 : neighbour;
      Duration wait = Duration.ofMillis(random.nextInt(minWaitMillis, 4));
      assertThatThrownBy(() -> locks.call(key, wait, LockFixture::neverRuns))
          .isInstanceOf(LockTimeoutException.class);
    }
  }
}
