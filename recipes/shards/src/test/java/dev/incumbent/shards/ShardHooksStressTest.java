package dev.incumbent.shards;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.Incumbent;
import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.election.Leadership;
import dev.incumbent.error.LeadershipLostException;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.test.TestCoordinator;
import dev.incumbent.testing.Await;
import dev.incumbent.threads.internal.Daemon;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Checks H-6 on real threads. Three members keep a counter per shard in memory, and callers add to
 * it in every way there is, while hooks and work are slow or fail, members drain, and leases are
 * lost or abandoned. Each acknowledged update must be in the state that an onClose finds.
 */
@Tag("client")
class ShardHooksStressTest {
  private static final int COUNT = 12;
  private static final int ROUNDS = Integer.getInteger("shards.rounds", 2);

  private final TestCoordinator coordinator = TestCoordinator.start();
  private final ExecutorService threads = Daemon.cachedPool("stress");
  private final Queue<String> violations = new ConcurrentLinkedQueue<>();
  private final Map<String, Integer> seen = new ConcurrentHashMap<>();

  /** For each shard: the acknowledged updates, minus those that an onClose has found. */
  private final AtomicLongArray unaccounted = new AtomicLongArray(COUNT);

  private final List<Member> members = new CopyOnWriteArrayList<>();
  private volatile boolean isCalm;
  private volatile boolean isOver;

  @AfterEach
  void closeAll() {
    isOver = true;
    members.forEach(it -> it.incumbent.close());
    coordinator.close();
    threads.shutdown();
  }

  @Test
  void h6_holdsUnderLostLeasesFailuresAndDrains() throws Exception {
    Stream.generate(Member::new).limit(3).forEach(members::add);
    List<Future<?>> callers = new ArrayList<>();
    IntStream.range(0, 6).forEach(_ -> callers.add(threads.submit(this::keepCalling)));
    List<String> needed =
        List.of("close", "late close", "failed open", "failed work", "failed close", "late call");
    for (int round = 0; round < ROUNDS || !seen.keySet().containsAll(needed); round++) {
      assertThat(round).as("rounds to see all of %s in %s", needed, seen).isLessThan(ROUNDS + 10);
      injectFaults(members.get(round % members.size()));
      assertThat(violations).isEmpty();
    }
    isCalm = true;
    Await.until(() -> members.stream().mapToInt(it -> it.shards.owned().size()).sum() == COUNT);

    members.forEach(it -> it.shards.close());
    isOver = true;
    for (Future<?> caller : callers) {
      caller.get();
    }
    Await.until("each open is closed", () -> members.stream().allMatch(it -> it.states.isEmpty()));
    assertThat(violations).isEmpty();
    assertThat(IntStream.range(0, COUNT).mapToLong(unaccounted::get)).containsOnly(0L);
  }

  private void injectFaults(Member drained) throws Exception {
    Await.until(() -> members.stream().anyMatch(it -> !it.shards.owned().isEmpty()));
    pause(1_000);
    Await.answer(drained.shards.drain());
    drained.shards.join();
    pause(1_000);
    Runnable reconnect = coordinator.cutOff("g/shard/" + random(COUNT));
    TimeUnit.MILLISECONDS.sleep(3_000 + random(1_000));
    reconnect.run();
  }

  private Void keepCalling() throws Exception {
    while (!isOver) {
      Member member = members.get(random(members.size()));
      int number = random(COUNT);
      State state = member.states.get(number);
      Callable<Void> update = () -> member.update(number);
      try {
        int way = state == null ? 0 : random(3);
        if (way == 0) {
          member.shards.call(number, update);
        } else if (way == 1 && state.isOpen) {
          state.leadership.call(update);
        } else if (state.isOpen) {
          member.callLate(state.leadership, number);
        }
      } catch (NotOwnerException | LeadershipLostException _) {
        pause(4);
      }
    }
    return null;
  }

  private void check(boolean holds, String violation) {
    if (!holds) {
      violations.add(violation);
    }
  }

  private void failSometimes(String what) throws IOException {
    if (!isCalm && random(8) == 0) {
      seen.merge(what, 1, Integer::sum);
      throw new IOException("planted");
    }
  }

  private static int random(int bound) {
    return ThreadLocalRandom.current().nextInt(bound);
  }

  private static void pause(int maxMillis) throws InterruptedException {
    TimeUnit.MILLISECONDS.sleep(random(maxMillis));
  }

  /** What one leadership has in memory. */
  private static final class State {
    final Leadership leadership;
    final AtomicInteger users = new AtomicInteger();
    final AtomicInteger updates = new AtomicInteger();
    volatile boolean isOpen;
    volatile boolean isClosing;

    State(Leadership leadership) {
      this.leadership = leadership;
    }
  }

  private final class Member {
    final Map<Integer, State> states = new ConcurrentHashMap<>();
    final Incumbent incumbent =
        Incumbent.connect(coordinator.uri(), ClientConfig.of("m").withTtl(Duration.ofSeconds(3)));
    final Shards shards =
        Shards.of(incumbent, "g")
            .count(COUNT)
            .drainTimeout(Duration.ofSeconds(1))
            .onOpen(this::open)
            .onClose(this::close)
            .startAsync(this::work);

    private void open(Shard shard) throws Exception {
      State state = new State(shard.leadership());
      check(states.put(shard.number(), state) == null, "onOpen before the last onClose returned");
      try {
        pause(!isCalm && random(20) == 0 ? 3_000 : 100);
        failSometimes("failed open");
      } catch (IOException e) {
        states.remove(shard.number());
        throw e;
      }
      state.isOpen = true;
    }

    private CompletionStage<?> work(Shard shard) {
      State state = use(shard.number(), shard.leadership(), "the work");
      CompletableFuture<Void> stage = new CompletableFuture<>();
      threads.execute(() -> {
        try {
          if (!shard.stopSignal().await(Duration.ofMillis(random(1_000)))) {
            failSometimes("failed work");
          }
          shard.stopSignal().await();
          pause(50);
          state.users.decrementAndGet();
          stage.complete(null);
        } catch (IOException | InterruptedException e) {
          state.users.decrementAndGet();
          stage.completeExceptionally(e);
        }
      });
      return stage;
    }

    /** As a task to which the leadership was propagated, and for which the work does not wait. */
    void callLate(Leadership leadership, int number) throws Exception {
      var propagation = CurrentLeadership.propagate(leadership);
      try (propagation) {
        boolean isLate = leadership.stopSignal().isSet();
        shards.call(number, () -> update(number));
        if (isLate) {
          seen.merge("late call", 1, Integer::sum);
        }
      }
    }

    Void update(int number) throws InterruptedException {
      State state = use(number, Shard.current().leadership(), "a call");
      pause(40);
      state.updates.incrementAndGet();
      unaccounted.incrementAndGet(number);
      state.users.decrementAndGet();
      return null;
    }

    private State use(int number, Leadership leadership, String what) {
      State state = states.getOrDefault(number, new State(leadership));
      state.users.incrementAndGet();
      check(state.leadership.equals(leadership), what + " found another leadership's state");
      check(state.isOpen && !state.isClosing, what + " ran outside onOpen and onClose");
      return state;
    }

    private void close(Shard shard) throws Exception {
      State state = states.getOrDefault(shard.number(), new State(shard.leadership()));
      check(state.isOpen && !state.isClosing, "onClose ran twice, or without an onOpen");
      state.isClosing = true;
      check(state.users.get() == 0, "onClose ran during the work or a call");
      unaccounted.addAndGet(shard.number(), -state.updates.get());
      try {
        pause(!isCalm && random(20) == 0 ? 3_000 : 100);
        boolean isShared = members.stream().anyMatch(it -> it != this && it.hasNewer(shard));
        boolean isValid = !shard.leadership().remaining().isZero();
        check(!(isShared && isValid), "the next owner opened during a valid onClose");
        seen.merge(isValid ? "close" : "late close", 1, Integer::sum);
        failSometimes("failed close");
      } finally {
        states.remove(shard.number());
      }
    }

    private boolean hasNewer(Shard shard) {
      State state = states.get(shard.number());
      return state != null && state.leadership.token().value() > shard.leadership().token().value();
    }
  }
}
