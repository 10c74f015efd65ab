package dev.incumbent.client.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.client.Clocks;
import dev.incumbent.client.SessionClient;
import dev.incumbent.client.SessionCoordinator;
import dev.incumbent.client.Transport;
import dev.incumbent.core.session.ClientSettings;
import dev.incumbent.election.BackendReport;
import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.Candidacy;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.CoordinatorCapabilities;
import dev.incumbent.election.CoordinatorHealth.State;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.Freshness;
import dev.incumbent.election.LeaderTask;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.StopSignal;
import dev.incumbent.error.OutcomeUnknownException;
import dev.incumbent.error.UnavailableException;
import dev.incumbent.kit.store.InMemoryLeaseStore;
import dev.incumbent.kit.store.MemoryRecords;
import dev.incumbent.lease.LeaseTimings;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.testing.Await;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The client's clock throws an error once, when a chosen method reads it. */
@Timeout(value = 25, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class OutOfMemoryTest {
  /** Longer than the test, so that no leadership ends by its deadline. */
  private static final Duration TTL = Duration.ofSeconds(30);

  private record Fault(String method, Error error) {}

  private final AtomicReference<Optional<Fault>> fault = new AtomicReference<>(Optional.empty());
  private final AtomicBoolean failsToSend = new AtomicBoolean();
  private final InMemoryLeaseStore store = new InMemoryLeaseStore(new MemoryRecords(), true);
  private final Coordinator client = connect(new Clocks(this::nanos, System::currentTimeMillis));

  private Coordinator connect(Clocks clocks) {
    ClientConfig config = ClientConfig.of("test").withDefaultTtl(TTL);
    List<String> addresses = List.of("memory");
    OptionalLong none = OptionalLong.empty();
    SecureRandom random = new SecureRandom();
    var setup =
        new StoreNode.Setup(
            new SharedStore(store, Optional.empty()), "memory", clocks, random::nextLong, TTL);
    return new SessionCoordinator(
        new CoordinatorCapabilities(false, false, false, false, true, LeaseTimings.MIN_TTL),
        addresses,
        SessionClient.start(
            new ClientSettings(config.timings(), "test", addresses, none, none, false),
            clocks,
            random::nextLong,
            tell -> failingToSend(StoreNode.start(setup, tell))),
        () -> BackendReport.unknown(""),
        config,
        false);
  }

  private Transport failingToSend(Transport real) {
    InvocationHandler calls =
        (_, method, arguments) -> {
          if (method.getName().equals("send") && failsToSend.getAndSet(false)) {
            throw new OutOfMemoryError("Cannot reserve direct buffer memory");
          }
          return method.invoke(real, arguments);
        };
    return (Transport)
        Proxy.newProxyInstance(
            getClass().getClassLoader(), new Class<?>[] {Transport.class}, calls);
  }

  private long nanos() {
    Optional<Fault> now = fault.get();
    // Work that has just begun reads the clock too, and its error would be an ordinary failure.
    if (now.isPresent()
        && isIn(now.get().method)
        && !isIn("Work.lead")
        && fault.compareAndSet(now, Optional.empty())) {
      throw now.get().error;
    }
    return System.nanoTime();
  }

  private static boolean isIn(String method) {
    return StackWalker.getInstance()
        .walk(all ->
            all.anyMatch(it -> (it.getClassName() + "." + it.getMethodName()).endsWith(method)));
  }

  @AfterEach
  void close() {
    store.mend();
    client.close();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "ProtocolTurns.take",
        "CoordinatorTurns.take",
        "CoordinatorTurns.obey",
        "LeadershipRun.run"
      })
  void stopsTheLeadersOfAllSessionsAndSaysWhy(String method) {
    Work ordinary = new Work();
    Work longer = new Work();
    Candidacy candidacy = client.campaign(config("ordinary"), ordinary);
    client.campaign(config("longer"), longer, TTL.multipliedBy(2));
    List<Leadership> held = List.of(ordinary.began.join(), longer.began.join());
    AtomicReference<State> notified = new AtomicReference<>();
    client.observeHealth(it -> notified.set(it.state()));

    fault.set(Optional.of(new Fault(method, new OutOfMemoryError("injected"))));
    client.campaign(config("third"), new Work());

    assertThat(List.of(ordinary.ended.join(), longer.ended.join())).containsOnly(EndReason.LOST);
    assertThat(held).allMatch(it -> it.remaining().isZero());
    assertThat(held.getFirst().stopSignal().cause()).contains(StopSignal.Cause.LOST);
    assertFails(candidacy.finished().toCompletableFuture(), UnavailableException.class);
    assertThat(client.health().canLead()).isFalse();
    assertThat(client.health().why()).contains("OutOfMemoryError");
    Await.until("the observer is notified", () -> notified.get() == State.CLOSED);
  }

  @Test
  void failsPendingAndLaterCalls() {
    Work work = new Work();
    client.campaign(config("orders"), work);
    Leadership held = work.began.join();
    store.slow(Duration.ofMinutes(1));
    var change = client.elections().revoke(held.election(), held.token());
    var read = client.elections().find(new ElectionName("other"), Freshness.LINEARIZABLE);

    fault.set(Optional.of(new Fault("ProtocolTurns.take", new OutOfMemoryError("injected"))));
    var last = client.elections().find(held.election(), Freshness.LINEARIZABLE);

    assertFails(change, OutcomeUnknownException.class);
    assertFails(read, UnavailableException.class);
    assertFails(last, UnavailableException.class);
    assertFails(client.elections().remove(held.election()), UnavailableException.class);
    Candidacy late = client.campaign(config("late"), new Work());
    assertFails(late.finished().toCompletableFuture(), UnavailableException.class);
    late.close();
  }

  @Test
  void continuesAfterAnotherError() {
    Work work = new Work();
    client.campaign(config("orders"), work);
    Leadership held = work.began.join();

    fault.set(Optional.of(new Fault("ProtocolTurns.take", new AssertionError("injected"))));
    var _ = client.elections().find(held.election(), Freshness.LINEARIZABLE);
    Await.until("it was thrown", () -> fault.get().isEmpty());

    assertThat(client.elections().find(held.election(), Freshness.LINEARIZABLE).join()).isNotNull();
    assertThat(held.stopSignal().cause()).isEmpty();
  }

  @Test
  void continuesIfOnlyAMessageCannotBeSent() {
    Work work = new Work();
    client.campaign(config("orders"), work);
    Leadership held = work.began.join();

    failsToSend.set(true);
    var _ = client.elections().find(held.election(), Freshness.LINEARIZABLE);
    Await.until("it was thrown", () -> !failsToSend.get());

    assertThat(client.elections().find(held.election(), Freshness.LINEARIZABLE).join()).isNotNull();
    assertThat(held.stopSignal().cause()).isEmpty();
  }

  private static void assertFails(CompletableFuture<?> call, Class<? extends Exception> type) {
    assertThatThrownBy(call::join)
        .cause()
        .isInstanceOf(type)
        .hasMessageContaining("OutOfMemoryError");
  }

  private static CampaignConfig config(String election) {
    return CampaignConfig.of(new ElectionName(election), new CandidateName("a")).build();
  }

  private static final class Work implements LeaderTask {
    final CompletableFuture<Leadership> began = new CompletableFuture<>();
    final CompletableFuture<EndReason> ended = new CompletableFuture<>();

    @Override
    public void lead(Leadership leadership) throws InterruptedException {
      began.complete(leadership);
      leadership.stopSignal().await();
    }

    @Override
    public void ended(Leadership leadership, EndReason reason) {
      ended.complete(reason);
    }
  }
}
