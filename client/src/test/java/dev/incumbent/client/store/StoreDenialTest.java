package dev.incumbent.client.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.Candidacy;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.CoordinatorHealth;
import dev.incumbent.election.ElectionEvent;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.ElectionObserver;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.OperatorAct;
import dev.incumbent.election.internal.CoordinatorWiring;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.StoreDeniedException;
import dev.incumbent.error.StoreThrottledException;
import dev.incumbent.kit.store.InMemoryLeaseStore;
import dev.incumbent.kit.store.MemoryRecords;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.store.LeaseStore;
import dev.incumbent.testing.Await;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What an adapter's denial or request to wait becomes for the application. */
@Tag("client")
@Timeout(60)
final class StoreDenialTest {
  private static final ElectionName ELECTION = new ElectionName("orders");
  private static final String CAUSE = "permission denied for table. Grant UPDATE on it.";

  private final LeaseStore honest = new InMemoryLeaseStore(new MemoryRecords(), true);
  private final BlockingQueue<CoordinatorHealth> healths = new LinkedBlockingQueue<>();

  /** Is given the name of each method of the store before that is called, and may throw. */
  private volatile Consumer<String> beforeCall = _ -> {};

  private Coordinator connect() {
    return connect(ClientConfig.of("test").withTtl(Duration.ofSeconds(20)));
  }

  private Coordinator connect(ClientConfig config) {
    Object store =
        Proxy.newProxyInstance(
            LeaseStore.class.getClassLoader(),
            new Class<?>[] {LeaseStore.class},
            (_, method, arguments) -> {
              beforeCall.accept(method.getName());
              return method.invoke(honest, arguments);
            });
    Coordinator client = StoreCoordinators.connect((LeaseStore) store, config, "memory", false);
    client.observeHealth(healths::add);
    return client;
  }

  private void deny(String prefix) {
    beforeCall =
        method -> {
          if (method.startsWith(prefix)) {
            throw new StoreDeniedException(CAUSE);
          }
        };
  }

  private void awaitHealth(CoordinatorHealth.State state, String why) throws InterruptedException {
    CoordinatorHealth health = healths.take();
    while (health.state() != state || !health.why().equals(why)) {
      health = healths.take();
    }
  }

  private static CompletableFuture<Leadership> lead(Coordinator client) {
    CompletableFuture<Leadership> led = new CompletableFuture<>();
    client.campaign(
        CampaignConfig.of(ELECTION, new CandidateName("a")).build(),
        leadership -> {
          led.complete(leadership);
          leadership.stopSignal().await();
        });
    return led;
  }

  @Test
  void deniedWriteDegradesTheHealthUntilItIsAllowed() throws Exception {
    deny("compareAndSet");
    try (Coordinator client = connect()) {
      CompletableFuture<Leadership> led = lead(client);
      awaitHealth(CoordinatorHealth.State.DEGRADED, CAUSE);
      beforeCall = _ -> {};
      awaitHealth(CoordinatorHealth.State.AVAILABLE, "");
      led.get();
    }
  }

  @Test
  void candidateCampaignsAgainAfterClosingWhileTheStoreWasFull() throws Exception {
    CountDownLatch refused = new CountDownLatch(1);
    beforeCall =
        method -> {
          if (method.startsWith("compareAndSet")) {
            refused.countDown();
            throw Failure.of(FailureCode.OUTCOME_UNKNOWN, "No space left").toException();
          }
        };
    try (Coordinator client = connect(ClientConfig.of("test").withTtl(Duration.ofSeconds(3)))) {
      CampaignConfig config = CampaignConfig.of(ELECTION, new CandidateName("a")).build();
      Candidacy first = client.campaign(config, _ -> {});
      refused.await();
      first.close();

      CompletableFuture<Leadership> led = lead(client);
      assertThat(first.finished().toCompletableFuture()).isNotDone();
      beforeCall = _ -> {};

      assertThat(led).succeedsWithin(Duration.ofSeconds(40));
    }
  }

  @Test
  void deniedWriteFailsAnOperatorsCallWithTheCause() throws Exception {
    try (Coordinator holder = connect();
        Coordinator operator = connect()) {
      lead(holder).get();
      deny("compareAndSet");
      assertThatThrownBy(
              () -> operator.elections().operate(ELECTION, new OperatorAct.Pause()).get())
          .cause()
          .hasMessage(CAUSE);
      beforeCall = _ -> {};
    }
  }

  @Test
  void deniedLoginIsTheWholeReasonOfTheHealth() throws Exception {
    deny("clusterId");
    try (Coordinator client = connect()) {
      awaitHealth(CoordinatorHealth.State.UNREACHABLE, CAUSE);
      beforeCall = _ -> {};
      lead(client).get();
    }
  }

  @Test
  void waitsForAsLongAsTheStoreAsks() throws Exception {
    List<Long> loginsNanos = new CopyOnWriteArrayList<>();
    beforeCall =
        method -> {
          if (method.equals("clusterId")
              && loginsNanos.add(System.nanoTime())
              && loginsNanos.size() == 1) {
            throw new StoreThrottledException("too many requests", Duration.ofSeconds(1));
          }
        };
    try (Coordinator client = connect()) {
      lead(client).get();
      assertThat(loginsNanos.get(1) - loginsNanos.get(0))
          .isGreaterThanOrEqualTo(TimeUnit.SECONDS.toNanos(1));
    }
  }

  @Test
  void k6_listsAFailingSweepAsAProblem() throws Exception {
    beforeCall =
        method -> {
          if (method.equals("listHeld")) {
            throw new IllegalStateException("too slow");
          }
        };
    try (Coordinator client = connect()) {
      CoordinatorWiring.of(client).sweepLocks();
      Await.until(() -> client.problems().toString().contains("too slow"));
    }
  }

  @Test
  void observesAllElectionsWithoutSearchingWideGroups() throws Exception {
    deny("listHeld");
    try (Coordinator client = connect()) {
      for (String name : List.of("g/lock/000001", "last")) {
        var config = CampaignConfig.of(new ElectionName(name), new CandidateName("a")).build();
        Await.answer(client.campaign(config, _ -> {}).finished());
      }
      var seen = new CompletableFuture<List<ElectionView>>();
      client
          .elections()
          .observe(
              List.of(),
              new ElectionObserver() {
                @Override
                public void resync(ElectionEvent.Position at, List<ElectionView> views) {
                  seen.complete(views);
                }

                @Override
                public void event(ElectionEvent event) {}
              });
      assertThat(Await.answer(seen)).map(it -> it.election().value()).containsExactly("last");
    }
  }

  @Test
  void namesTheLibraryOfALinkageError() throws Exception {
    beforeCall =
        method -> {
          if (method.startsWith("compareAndSet")) {
            throw new IllegalStateException(
                "no reply", new NoClassDefFoundError("org/bson/Document"));
          }
        };
    try (Coordinator client = connect()) {
      var led = lead(client);
      Await.until(() -> client.health().why().contains("upgrade the MongoDB driver"));
      assertThat(led).isNotDone();
    }
  }
}
