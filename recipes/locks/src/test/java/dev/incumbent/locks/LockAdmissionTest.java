package dev.incumbent.locks;

import static java.time.Duration.ZERO;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Freshness;
import dev.incumbent.election.Leadership;
import dev.incumbent.error.UnavailableException;
import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.Fence;
import dev.incumbent.kit.store.MemoryRecords;
import dev.incumbent.locks.LockTimeoutException.Reason;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.testing.Await;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** K-13, with a fence whose claims wait for the test. */
class LockAdmissionTest extends LockFixture implements Fence {
  private static final int LIMIT = 32;
  private static final ClientConfig CONFIG = ClientConfig.of("test").withTtl(LONG);

  private final MemoryRecords records = new MemoryRecords();
  private final StressReplica one = new StressReplica(records, "one", CONFIG);
  private final Locks orders = group(one);
  private final Semaphore claims = new Semaphore(0, true);
  private final List<ElectionName> claimed = new CopyOnWriteArrayList<>();
  private volatile boolean blocks;

  @AfterEach
  void closeReplica() {
    unblock();
    one.close();
  }

  @Test
  void k13_aCallerThatLeavesBeforeItsTurnCostsTheStoreNothing() throws Exception {
    fillLimit();

    assertThatThrownBy(() -> orders.call("late", SHORT, LockFixture::neverRuns))
        .hasMessageContaining("Too many earlier calls")
        .isInstanceOfSatisfying(
            LockTimeoutException.class,
            it -> assertThat(it.reason()).isEqualTo(Reason.COORDINATOR_UNAVAILABLE));
    Call<?> interrupted = call(orders, "interrupted", LONG).awaitBlocked();
    interrupted.thread().interrupt();
    assertThatThrownBy(interrupted::answer).hasCauseInstanceOf(InterruptedException.class);
    unblock();
    Await.until(() -> LockQueue.count(one.incumbent.coordinator()) == 0);

    assertThat(one.touched)
        .doesNotContain(orders.electionOf("late"), orders.electionOf("interrupted"));
    assertThat(call(orders, "late", LONG).answer()).isNotNull();
  }

  @Test
  void k5_doesNotReportAStalledCallerAsTheHolder() throws Exception {
    blocks = true;
    Call<?> stalled = call(orders, "key", LONG);
    Await.until(claims::hasQueuedThreads);

    for (Duration wait : List.of(Duration.ofSeconds(1), ZERO)) {
      assertThatThrownBy(() -> orders.call("key", wait, LockFixture::neverRuns))
          .isInstanceOfSatisfying(
              LockTimeoutException.class,
              it -> assertThat(it.reason()).isIn(Reason.UNKNOWN, Reason.COORDINATOR_UNAVAILABLE));
    }
    unblock();
    assertThat(stalled.answer()).isNotNull();
  }

  @Test
  void aWaitOfZeroWaitsForItsTurn() throws Exception {
    fillLimit();
    Call<?> once = call(orders, "once", ZERO).awaitBlocked();

    unblock();

    assertThat(once.answer()).isNotNull();
  }

  @Test
  void anotherGroupHasItsOwnLimit() throws Exception {
    fillLimit();

    assertThat(call(one.locks("other").build(), 1, LONG.dividedBy(2)).answer()).isNotNull();
  }

  @Test
  void k13_servesACallerThatHoldsAKeyFirstAndThenInOrderOfArrival() throws Exception {
    fillLimit();
    List.of("a", "b", "c").forEach(it -> call(orders, it, LONG).awaitBlocked());
    Semaphore inside = new Semaphore(0);
    Call<?> nested =
        start(() ->
            one.locks("outer")
                .build()
                .call(
                    1,
                    LONG,
                    _ -> {
                      inside.release();
                      return orders.call("nested", LONG, it -> it);
                    }));
    Await.until(inside::tryAcquire);
    nested.awaitBlocked();
    claimed.clear();

    claims.release(); // A grant in time also raises the limit.
    Await.until(() -> claimed.size() >= 2);

    assertThat(claimed)
        .containsExactlyInAnyOrder(orders.electionOf("nested"), orders.electionOf("a"));
  }

  @Test
  @Tag("client")
  void passesOverACallerThatIsAboutToGiveUp() throws Exception {
    fillLimit();
    call(orders, "hurried", Duration.ofSeconds(6)).awaitBlocked();
    List.of("a", "b").forEach(it -> call(orders, it, LONG).awaitBlocked());
    Thread.sleep(4_500); // At most a quarter of its wait is left.
    claimed.clear();

    claims.release();
    Await.until(() -> claimed.size() >= 2);

    assertThat(claimed).containsExactlyInAnyOrder(orders.electionOf("a"), orders.electionOf("b"));
  }

  @Test
  @Tag("client")
  void admitsACallerWithLittleTimeLeftIfNoOtherWaits() throws Exception {
    fillLimit();
    call(orders, "hurried", Duration.ofSeconds(24)).awaitBlocked();
    Thread.sleep(18_000);

    claims.release();

    Await.until(() -> claimed.contains(orders.electionOf("hurried")));
  }

  @Test
  @Tag("client")
  void closingEndsTheWaitDuringAnOutage() throws Exception {
    List<Call<Leadership>> waiting;
    try (var two = new StressReplica(records, "two", ClientConfig.of("two"))) {
      Locks locks = group(two);
      locks.call("first", LONG, it -> it);
      two.store.cut();
      waiting = callEach(locks, 3 * LIMIT, Duration.ofHours(1));
      waiting.forEach(Call::awaitBlocked);
    }

    waiting.forEach(
        it -> assertThatThrownBy(it::answer).hasCauseInstanceOf(UnavailableException.class));
  }

  @Test
  void campaignsThatWaitForAHolderDoNotCount() throws Exception {
    try (var two = new StressReplica(records, "two", CONFIG)) {
      waitBehindHolders(group(two), orders);
    }
    waitBehindHolders(orders(coordinator.connect()), orders(replica));
  }

  private void waitBehindHolders(Locks holding, Locks waiting) throws Exception {
    Holder holder = hold(holding, IntStream.range(0, 3 * LIMIT).boxed().toArray());
    var calls = callEach(waiting, 3 * LIMIT, LONG);
    calls.forEach(Call::awaitBlocked);
    var held = IntStream.range(0, 3 * LIMIT).mapToObj(waiting::electionOf).toList();
    int free =
        IntStream.iterate(0, it -> it + 1)
            .filter(it -> !held.contains(waiting.electionOf(it)))
            .findFirst()
            .orElseThrow();

    assertThat(call(waiting, free, LONG).answer()).isNotNull();

    holder.finish();
    for (Call<?> call : calls) {
      call.answer();
    }
  }

  /** The store answers such a campaign only after it has watched the holder for a lease. */
  @Test
  @Tag("client")
  void waitsOfZeroThatWatchADeadHolderDoNotCount() throws Exception {
    try (var dead = new StressReplica(records, "dead", ClientConfig.of("dead"))) {
      Holder holder = hold(group(dead), IntStream.range(0, LIMIT + 8).boxed().toArray());
      ElectionName last = holder.lock().election();
      dead.store.cut();
      Await.until(() ->
          one.elections()
              .find(last, Freshness.LINEARIZABLE)
              .join()
              .value()
              .orElseThrow()
              .stalled());
      orders.call("first", LONG, it -> it);
      callEach(orders, LIMIT + 8, ZERO);
      Await.until(() -> one.touched.size() >= LIMIT + 2);

      orders.call("free", LONG, it -> it);

      assertThat(IntStream.range(0, LIMIT + 8).mapToObj(orders::electionOf))
          .as("no watch has ended yet")
          .allMatch(it -> records.read(it).orElseThrow().holder().equals("dead#lock"));
      holder.proceed().complete("done");
    }
  }

  private Locks group(StressReplica client) {
    return client.locks("orders").wide().sweep(false).fencedBy(this).build();
  }

  private static Call<Leadership> call(Locks locks, Object key, Duration wait) {
    return start(() -> locks.call(key, wait, it -> it));
  }

  private static List<Call<Leadership>> callEach(Locks locks, int keys, Duration wait) {
    return IntStream.range(0, keys).mapToObj(key -> call(locks, key, wait)).toList();
  }

  private void fillLimit() {
    blocks = true;
    callEach(orders, LIMIT, LONG);
    Await.until(() -> claimed.size() == LIMIT);
  }

  private void unblock() {
    claims.release(1_000);
  }

  @Override
  public String name() {
    return "blocking";
  }

  @Override
  public boolean hasScopePerElection() {
    return true;
  }

  @Override
  public void claim(Claim claim) throws InterruptedException {
    if (blocks) {
      claimed.add(claim.space().election());
      claims.acquire();
    }
  }
}
