package dev.incumbent.locks;

import static java.time.Duration.ZERO;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.incumbent.Incumbent;
import dev.incumbent.client.store.StoreCoordinators;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.Freshness;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.internal.CoordinatorWiring;
import dev.incumbent.election.internal.LockNames;
import dev.incumbent.error.RejectedException;
import dev.incumbent.kit.store.InMemoryLeaseStore;
import dev.incumbent.kit.store.MemoryRecords;
import dev.incumbent.locks.LockTimeoutException.Reason;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.store.LeaseStore;
import dev.incumbent.testing.Await;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Leases, widths and the reasons of timeouts, on clients that have sessions with longer leases. */
@Execution(ExecutionMode.CONCURRENT)
class LockSettingsTest extends LockFixture {
  private static final ClientConfig DEFAULTS = ClientConfig.of("test");

  private final MemoryRecords records = new MemoryRecords();
  private final StressReplica one = new StressReplica(records, "one", DEFAULTS);
  private final StressReplica two = new StressReplica(records, "two", DEFAULTS);

  @AfterEach
  void closeReplicas() {
    two.store.mend();
    one.close();
    two.close();
  }

  @Test
  void k12_usesTheGroupsLeaseOrTenSeconds() throws Exception {
    assertThat(leaseOf(one.locks("a"))).isEqualTo(10_000);
    assertThat(leaseOf(one.locks("b").lease(ofSeconds(60)))).isEqualTo(60_000);
    assertThat(leaseOf(one.locks("c").lease(ofSeconds(5)))).isEqualTo(5_000);
  }

  @Test
  void k12_rejectsALeaseThatTheClientWouldIgnore() throws Exception {
    assertThatIllegalArgumentException()
        .isThrownBy(one.locks("a").lease(ofSeconds(2))::build)
        .withMessageContaining("TTL of 5000 ms is longer");
    assertThatIllegalArgumentException().isThrownBy(() -> one.locks("a").lease(ofSeconds(61)));
    List.of(11, 12, 13, 14).forEach(it -> one.locks("a").lease(ofSeconds(it)).build());
    assertThatThrownBy(one.locks("a").lease(ofSeconds(15))::build)
        .isInstanceOf(RejectedException.class);

    try (var chosen = new StressReplica(records, "chosen", DEFAULTS.withTtl(ofSeconds(8)))) {
      assertThatIllegalArgumentException()
          .isThrownBy(chosen.locks("a").lease(ofSeconds(30))::buildNamed)
          .withMessageContaining("was set for all elections");
      assertThat(leaseOf(chosen.locks("a"))).isEqualTo(8_000);
    }
    assertThatCode(Locks.builder(replica, "a").lease(ofSeconds(30))::build)
        .as("the test coordinator")
        .doesNotThrowAnyException();
  }

  @Test
  void k12_theDefaultLeasesOfLocksAndJobsAreNotAmongTheFourLongerOnes() throws Exception {
    CoordinatorWiring.of(one.incumbent.coordinator()).requireTtl(ofSeconds(20));
    assertThat(leaseOf(one.locks("before"))).isEqualTo(10_000);
    for (int seconds = 11; seconds <= 14; seconds++) {
      CoordinatorWiring.of(one.incumbent.coordinator()).requireTtl(ofSeconds(seconds));
      CoordinatorWiring.of(two.incumbent.coordinator()).requireTtl(ofSeconds(seconds));
    }
    assertThat(leaseOf(two.locks("after"))).isEqualTo(10_000);
    assertThat(leaseOf(two.locks("job").lease(ofSeconds(20)))).isEqualTo(20_000);
    assertThatThrownBy(two.locks("fifth").lease(ofSeconds(15))::build)
        .isInstanceOf(RejectedException.class);
  }

  private long leaseOf(Locks.Builder builder) throws InterruptedException {
    return builder
        .build()
        .call(1, LONG, it -> one.view(it.election()).holder().orElseThrow().ttlMillis());
  }

  @Test
  void k3_rejectsANameThatHasTheOtherWidth() throws Exception {
    for (boolean wide : List.of(false, true)) {
      String name = "orders-" + wide;
      LockBody<Object, InterruptedException> body =
          lock -> {
            assertThat(LockNames.isWide(lock.election())).isEqualTo(wide);
            for (StressReplica client : List.of(one, two)) {
              assertThatThrownBy(
                      () -> group(client, name, !wide).call(1, LONG, LockFixture::neverRuns))
                  .isInstanceOf(RejectedException.class)
                  .hasMessageContaining("other width");
            }
            return group(two, name, wide).call(2, LONG, it -> it);
          };
      group(one, name, wide).call(1, LONG, body);
    }
  }

  @Test
  void k3_admitsAtMostOneOfTwoWidthsThatAreFirstUsedTogether() throws Exception {
    List<Call<Boolean>> calls = new ArrayList<>();
    for (StressReplica client : List.of(one, two)) {
      // Delays the campaigns, but not the listings that precede them.
      client.serviceMillis = 200;
      Locks locks = group(client, "orders", client == two);
      calls.add(start(() -> isAdmitted(locks)));
    }
    List<Boolean> admitted = List.of(calls.get(0).answer(), calls.get(1).answer());

    assertThat(admitted).contains(false);
    assertThat(isAdmitted(group(one, "orders", false))).isEqualTo(admitted.get(0));
    assertThat(isAdmitted(group(two, "orders", true))).isEqualTo(admitted.get(1));
    Await.until(() ->
        Await.answer(one.elections().list("orders/", "", 9, Freshness.LINEARIZABLE))
            .value()
            .elections()
            .stream()
            .allMatch(it -> it.view().holder().isEmpty()));
  }

  private static boolean isAdmitted(Locks locks) throws InterruptedException {
    try {
      return locks.call(1, LONG, _ -> true);
    } catch (RejectedException e) {
      assertThat(e).hasMessageContaining("width");
      return false;
    }
  }

  @Test
  void k3_reportsANameThatHasBothWidths() throws Exception {
    for (boolean wide : List.of(false, true)) {
      String election = group(one, "orders", wide).electionOf(1).value();
      Await.answer(one.incumbent.lead(election, _ -> {}).finished());
    }

    for (boolean wide : List.of(false, true)) {
      for (Locks locks : List.of(group(one, "orders", wide), group(two, "orders", !wide))) {
        assertThatThrownBy(() -> locks.call(1, LONG, LockFixture::neverRuns))
            .isInstanceOf(RejectedException.class)
            .hasMessageContainingAll("both wide and narrow", "a new name");
      }
    }
  }

  @Test
  void k3_checksTheWidthOnceAnOutageHasEnded() throws Exception {
    two.store.cut();
    Call<Leadership> first =
        start(() -> group(two, "a", true).call(1, LONG, it -> it)).awaitBlocked();
    awaitReason(group(two, "b", true), 1, SHORT, Reason.COORDINATOR_UNAVAILABLE);
    Await.until(() -> !two.incumbent.coordinator().health().canLead());
    two.store.mend();

    assertThat(LockNames.isWide(first.answer().election())).isTrue();
    assertThat(group(two, "b", true).call(1, LONG, Leadership::token)).isNotNull();
  }

  @Test
  void k3_rejectsAWideLockWithoutKeysOrOnAnotherStore() {
    assertThatIllegalArgumentException().isThrownBy(one.locks("a").wide()::buildNamed);
    LeaseStore memory = new InMemoryLeaseStore(records, true);
    Object plain =
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {LeaseStore.class},
            (_, method, arguments) ->
                method.getName().equals("listsHeld")
                    ? Boolean.FALSE
                    : method.invoke(memory, arguments));
    try (Coordinator client = StoreCoordinators.connect((LeaseStore) plain, DEFAULTS, "plain");
        Incumbent incumbent = Incumbent.with(client)) {
      assertThatIllegalArgumentException()
          .isThrownBy(Locks.builder(incumbent, "a").wide()::build)
          .withMessageContaining("Use a SQL database");
    }
  }

  private static Locks group(StressReplica client, String name, boolean wide) {
    return (wide ? client.locks(name).wide() : client.locks(name)).build();
  }

  @Test
  void k5_tellsAHeldKeyFromASharedElectionAndAnOutage() throws Exception {
    Locks local = one.locks("orders").build();
    Locks remote = two.locks("orders").build();
    Holder holder = hold(local, 1);
    for (Duration wait : List.of(ZERO, Duration.ofMillis(20), ZERO)) {
      for (Locks locks : List.of(local, remote)) {
        awaitReason(locks, 1, wait, Reason.KEY_HELD);
        awaitReason(locks, neighbourOf(locks, 1), wait, Reason.ELECTION_SHARED);
      }
    }
    Await.until(() -> timeOut(remote, 1, ZERO).getMessage().contains("must wait 15000 ms"));

    two.store.cut();

    assertThat(timeOut(remote, 2, ofSeconds(1)).reason()).isEqualTo(Reason.COORDINATOR_UNAVAILABLE);
    holder.finish();
  }

  @Test
  void k10_timeoutsBehindOneHolderShareADiagnosis() throws Exception {
    AtomicLong diagnoses = new AtomicLong();
    InvocationHandler counting =
        (proxy, method, arguments) -> {
          diagnoses.addAndGet(method.getName().equals("problems") ? 1 : 0);
          return method.getName().equals("equals")
              ? proxy == arguments[0]
              : method.invoke(two.incumbent.coordinator(), arguments);
        };
    Class<?>[] types = {Coordinator.class};
    Object counted = Proxy.newProxyInstance(types[0].getClassLoader(), types, counting);
    Locks remote = orders(Incumbent.with((Coordinator) counted));
    Holder holder = hold(orders(one.incumbent), 1);
    Duration wait = Duration.ofMillis(1);
    awaitReason(remote, 1, wait, Reason.KEY_HELD);

    long startNanos = System.nanoTime();
    diagnoses.set(0);
    for (int i = 0; i < 50; i++) {
      assertThat(timeOut(remote, 1, wait)).isNotNull();
    }

    assertThat(diagnoses.get())
        .isLessThanOrEqualTo(1 + (System.nanoTime() - startNanos) / 100_000_000);
    awaitReason(remote, neighbourOf(remote, 1), wait, Reason.ELECTION_SHARED);
    holder.finish();
  }

  /** On a busy machine, the client may not know the holder yet. */
  private static void awaitReason(Locks locks, long key, Duration wait, Reason expected) {
    Await.until("the reason is " + expected, () -> timeOut(locks, key, wait).reason() == expected);
  }

  private static LockTimeoutException timeOut(Locks locks, long key, Duration wait) {
    return (LockTimeoutException)
        catchThrowable(() -> locks.call(key, wait, LockFixture::neverRuns));
  }
}
