package dev.incumbent.client.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.client.Clocks;
import dev.incumbent.client.SessionClient;
import dev.incumbent.core.records.step.StoreEvent;
import dev.incumbent.core.session.ClientSettings;
import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.CoordinatorHealth.State;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Leadership;
import dev.incumbent.kit.store.InMemoryLeaseStore;
import dev.incumbent.kit.store.MemoryRecords;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.testing.Await;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The log blames a pause on this process, not on the coordinator. A clock jump stands for it. */
@Isolated
final class PauseLoggingTest {
  private static final Duration TTL = Duration.ofSeconds(60);

  private final Logger outages = Logger.getLogger("dev.incumbent.client.outage");
  private final Logger losses = Logger.getLogger("dev.incumbent.losses");
  private final List<String> outageLines = new CopyOnWriteArrayList<>();
  private final List<String> lossLines = new CopyOnWriteArrayList<>();
  private volatile long skippedNanos;
  private final Clocks clocks = new Clocks(() -> System.nanoTime() + skippedNanos, () -> 0);

  @BeforeEach
  void captureLog() {
    outages.setFilter(it -> outageLines.add(it.getLevel() + " " + it.getMessage()));
    losses.setFilter(it -> lossLines.add(it.getLevel() + " " + it.getMessage()));
  }

  @AfterEach
  void restoreLog() {
    outages.setFilter(null);
    losses.setFilter(null);
  }

  @ParameterizedTest
  @CsvSource({"30, the session is in jeopardy", "200, its lease has expired"})
  void namesThePauseAndItsEffect(int seconds, String effect) throws Exception {
    try (SessionClient client = connect()) {
      CompletableFuture<Leadership> leads = new CompletableFuture<>();
      client.campaign(
          CampaignConfig.of(new ElectionName("mail"), new CandidateName("a")).build(),
          leadership -> {
            leads.complete(leadership);
            leadership.stopSignal().await();
          });
      Await.answer(leads);

      skippedNanos = Duration.ofSeconds(seconds).toNanos();
      // The loop sleeps in real time, so an event must wake it.
      client.campaign(
          CampaignConfig.of(new ElectionName("news"), new CandidateName("a")).build(), _ -> {});

      Await.until(() -> !lossLines.isEmpty() && client.health().state() == State.AVAILABLE);
    }
    assertThat(lossLines)
        .singleElement()
        .asString()
        .startsWith("WARNING this process was paused for at least")
        .contains(effect);
    assertThat(outageLines).noneMatch(it -> it.startsWith("WARNING"));
  }

  @ParameterizedTest
  @CsvSource({"5, the store did not respond", "60, this process was paused"})
  void namesTheCauseOfACallsTimeout(int seconds, String cause) {
    List<StoreEvent> results = new CopyOnWriteArrayList<>();
    var calls = new StoreCalls(new Clocks(() -> skippedNanos, () -> 0), TTL, results::add);
    calls.begin(1, false, true, CompletableFuture::new);

    skippedNanos = Duration.ofSeconds(seconds).toNanos();
    calls.giveUpLate();
    calls.close();

    assertThat(((StoreEvent.Failed) results.getFirst()).failure().message()).startsWith(cause);
  }

  private SessionClient connect() {
    var store =
        new SharedStore(new InMemoryLeaseStore(new MemoryRecords(), true), Optional.empty());
    SecureRandom random = new SecureRandom();
    var setup = new StoreNode.Setup(store, "memory", clocks, random::nextLong, TTL);
    var timings = ClientConfig.of("a").withTtl(TTL).timings();
    OptionalLong none = OptionalLong.empty();
    return SessionClient.start(
        new ClientSettings(timings, "a", List.of("memory"), none, none, false),
        clocks,
        random::nextLong,
        tell -> StoreNode.start(setup, tell));
  }
}
