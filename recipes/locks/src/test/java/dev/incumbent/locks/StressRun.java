package dev.incumbent.locks;

import static dev.incumbent.locks.LockFixture.start;
import static java.time.Duration.ZERO;
import static java.time.Duration.ofMillis;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.internal.lineage.LeadershipFrame;
import dev.incumbent.error.LeadershipLostException;
import dev.incumbent.error.RejectedException;
import dev.incumbent.error.UnavailableException;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.kit.store.InMemoryLeaseStore.Reply;
import dev.incumbent.kit.store.MemoryRecords;
import dev.incumbent.locks.LockFixture.Call;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.testing.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/**
 * Callers on three replicas with short leases, under faults. The seed fixes each thread's choices,
 * but not their interleaving.
 */
final class StressRun implements AutoCloseable {
  private static final int REPLICAS = 3;
  private static final int CALLERS = 9;
  private static final int FAULTS = 25;
  private static final int MIN_BODIES = 60;
  private static final Duration LEASE = Duration.ofSeconds(1);

  /** Far above the lease, but below the minute after which any stuck body is passed over. */
  private static final Duration RECOVERY = Duration.ofSeconds(40);

  private final Random random;
  private final boolean wide;

  /** As with the default lease, which is longer than the client's TTL. */
  private final boolean ownSession;

  private final MemoryRecords records = new MemoryRecords();
  private final StressChecker checker = new StressChecker();
  private final StressReplica operator =
      new StressReplica(records, "operator", ClientConfig.of("operator").withTtl(LockFixture.LONG));
  private final List<StressReplica> started = new ArrayList<>();
  private final List<StressReplica> replicas = new CopyOnWriteArrayList<>();
  private final List<Call<?>> background = new ArrayList<>();
  private final CompletableFuture<Object> unstuck = new CompletableFuture<>();
  private final List<Long> keys;
  private volatile boolean faultsEnded;
  private int retries;

  StressRun(long seed) {
    random = new Random(seed);
    wide = seed % 2 == 0;
    ownSession = seed / 2 % 2 == 0;
    while (replicas.size() < REPLICAS) {
      replicas.add(connect());
    }
    keys = List.of(1L, 2L, 3L, LockFixture.neighbourOf(orders(replicas.getFirst()), 1));
  }

  private StressReplica connect() {
    String name = "replica-" + started.size();
    ClientConfig config =
        ClientConfig.of(name).withDefaultTtl(LEASE.minusMillis(ownSession ? 100 : 0));
    StressReplica replica = new StressReplica(records, name, config);
    started.add(replica);
    return replica;
  }

  private Locks orders(StressReplica replica) {
    Locks.Builder builder = replica.locks("orders").fencedBy(checker).lease(LEASE);
    return (wide ? builder.wide() : builder).build();
  }

  private NamedLock backup(StressReplica replica) {
    return replica.locks("backup").fencedBy(checker).lease(LEASE).buildNamed();
  }

  void run() throws Exception {
    List<Call<?>> callers = new ArrayList<>();
    while (callers.size() < CALLERS) {
      Random own = new Random(random.nextLong());
      callers.add(start(() -> callUntilTheFaultsEnd(own)));
    }
    for (int i = 0; i < FAULTS; i++) {
      Thread.sleep(random.nextInt(100));
      injectFault(callers);
    }
    Await.until(() ->
        checker.bodies() >= MIN_BODIES || callers.stream().anyMatch(it -> it.result().isDone()));
    faultsEnded = true;
    awaitAll(callers);
    endAStuckBody(false);
    endAStuckBody(true);
    acquireEverything();
    unstuck.complete("done");
    awaitAll(background);
    awaitNothingLeft();
  }

  private void injectFault(List<Call<?>> callers) throws Exception {
    StressReplica replica = pick(replicas, random);
    int fault = random.nextInt(12);
    switch (fault) {
      case 0, 1 -> {
        if (fault == 0) {
          replica.store.cut(); // To the others, this is a crash.
        }
        replicas.set(replicas.indexOf(replica), connect());
        background.add(start(Executors.callable(replica::close)));
      }
      case 2 -> {
        replica.store.cut();
        Thread.sleep(random.nextLong(LEASE.toMillis()));
        replica.store.mend();
      }
      case 3, 4 ->
          replica.store.reply(pick(List.of(Reply.LOST, Reply.DROPPED, Reply.LATE), random));
      case 5, 6, 7 -> {
        ElectionView view = pickView();
        if (view != null) {
          view.holder().ifPresent(it -> revoke(view.election(), it.token()));
        }
      }
      default -> pick(callers, random).thread().interrupt();
    }
  }

  private ElectionView pickView() {
    return views().stream().skip(random.nextInt(keys.size())).findFirst().orElse(null);
  }

  private List<ElectionView> views() {
    return records.list("", "", 100).stream().map(operator::view).toList();
  }

  /** The hold may have ended in the meantime. */
  private void revoke(ElectionName election, FencingToken token) {
    operator.elections().revoke(election, token).exceptionally(_ -> null).join();
  }

  private Object callUntilTheFaultsEnd(Random own) throws Exception {
    while (!faultsEnded) {
      StressReplica replica = pick(replicas, own);
      try {
        call(replica, own);
      } catch (UnavailableException e) {
        assertThat(replica.isClosed()).as("K-9: only a closed client fails with %s", e).isTrue();
      }
      assertThat(CurrentLeadership.find()).isEmpty();
      LockSupport.parkNanos(own.nextInt(50_000_000));
    }
    return "done";
  }

  private void call(StressReplica replica, Random own) throws Exception {
    Duration wait = ofMillis(pick(List.of(0, 1, 20, 200, 500), own));
    List<Long> wanted = Stream.generate(() -> pick(keys, own)).limit(own.nextInt(1, 3)).toList();
    AtomicReference<Boolean> validAtEnd = new AtomicReference<>();
    Thread caller = Thread.currentThread();
    LockBody<String, RuntimeException> body =
        lock -> {
          assertThat(Thread.currentThread()).isSameAs(caller);
          work(replica, wanted, own);
          assertThat(validAtEnd.getAndSet(!lock.remaining().isZero())).as("runs once").isNull();
          return "result";
        };
    try {
      assertThat(orders(replica).callAll(wanted, wait, body)).isEqualTo("result");
      assertThat(validAtEnd).as("K-7: the lease outlasted the body").hasValue(true);
    } catch (LockExpiredException e) {
      assertThat(e.result()).isEqualTo("result");
    } catch (LockTimeoutException | InterruptedException _) {
      assertThat(validAtEnd.get()).as("K-5: the body did not run").isNull();
    }
  }

  private void work(StressReplica replica, List<Long> held, Random own) {
    Locks orders = orders(replica);
    List<Leadership> locks = LeadershipFrame.all().map(LeadershipFrame::leadership).toList();
    locks.forEach(checker::entered);
    assertThat(locks.stream().map(Leadership::election))
        .as("K-3")
        .hasSameElementsAs(held.stream().map(orders::electionOf).toList());
    LockSupport.parkNanos(own.nextInt(15_000_000));
    assertThatThrownBy(() -> orders.call(0, ZERO, LockFixture::neverRuns), "K-8")
        .isInstanceOf(RejectedException.class);
    try {
      Leadership again = orders.call(held.getFirst(), ZERO, it -> it);
      assertThat(locks).as("K-4").contains(again);
      if (own.nextInt(4) == 0) {
        ElectionName named = backup(replica).call(ofMillis(own.nextInt(50)), this::enter);
        assertThat(named.value()).as("K-2").isEqualTo("backup");
      }
    } catch (LeadershipLostException _) {
      assertThat(locks).as("K-8").anyMatch(it -> it.remaining().isZero());
    } catch (LockTimeoutException | LockExpiredException | InterruptedException _) {
      // The faults also hit the inner lock.
    }
  }

  private ElectionName enter(Leadership lock) {
    checker.entered(lock);
    return lock.election();
  }

  /**
   * Leaves a body stuck, and revokes its lock or ends the work around it. On a busy machine, the
   * lease can be lost first. The body then returns, and this tries again.
   */
  private void endAStuckBody(boolean byOuterEnd) throws Exception {
    Locks orders = orders(pick(replicas, random));
    long key = pick(keys, random);
    Leadership outer = lead("outer-" + background.size());
    CompletableFuture<Boolean> ended = new CompletableFuture<>();
    LockBody<Object, Exception> body =
        lock -> {
          checker.entered(lock);
          if (byOuterEnd) {
            outer.giveUp("its time is up");
          } else {
            revoke(lock.election(), lock.token());
          }
          Await.answer(lock.stopSignal().asStage());
          boolean isPassedOver = !isExcludedLocally(orders, key);
          ended.complete(isPassedOver);
          return isPassedOver ? unstuck.join() : "lost";
        };
    Call<Object> stuck =
        start(() ->
            mayExpire(() -> CurrentLeadership.call(outer, () -> orders.call(key, RECOVERY, body))));
    background.add(stuck);
    Await.answer(CompletableFuture.anyOf(ended, stuck.result()));
    if (!ended.join()) {
      assertThat(++retries).as("K-11: stuck bodies that kept their key").isLessThan(3);
      endAStuckBody(byOuterEnd);
    }
  }

  private boolean isExcludedLocally(Locks orders, long key) throws Exception {
    try {
      start(() -> mayExpire(() -> orders.call(key, RECOVERY.dividedBy(3), this::enter))).answer();
      return false;
    } catch (ExecutionException e) {
      assertThat(e).hasCauseInstanceOf(LockTimeoutException.class);
      return true;
    }
  }

  private Leadership lead(String election) throws Exception {
    CompletableFuture<Leadership> elected = new CompletableFuture<>();
    operator.incumbent.lead(
        election,
        it -> {
          elected.complete(it);
          unstuck.join();
        });
    return Await.answer(elected);
  }

  private void acquireEverything() throws Exception {
    for (StressReplica replica : replicas) {
      for (long key : keys) {
        mayExpire(() -> orders(replica).call(key, RECOVERY, this::enter));
      }
      mayExpire(() -> backup(replica).call(RECOVERY, this::enter));
    }
  }

  private void awaitNothingLeft() {
    for (StressReplica replica : started) {
      Await.until(
          replica + " has no queue", () -> LockQueue.count(replica.incumbent.coordinator()) == 0);
    }
    Await.until(
        () -> "no candidacy is left in " + views(),
        () -> views().stream().allMatch(it -> it.holder().isEmpty() && it.queue().isEmpty()));
  }

  private static Object mayExpire(Callable<?> call) throws Exception {
    try {
      return call.call();
    } catch (LockExpiredException e) {
      return e;
    }
  }

  private static void awaitAll(List<Call<?>> calls) throws Exception {
    for (Call<?> call : calls) {
      call.answer();
    }
  }

  private static <T> T pick(List<T> choices, Random random) {
    return choices.get(random.nextInt(choices.size()));
  }

  @Override
  public void close() {
    faultsEnded = true;
    unstuck.complete("done");
    started.forEach(StressReplica::close);
    operator.close();
  }
}
