package dev.incumbent.agent;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.Headers;
import dev.incumbent.agent.RemoteCandidacy.State;
import dev.incumbent.client.store.StoreCoordinators;
import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Freshness;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.fencing.Fence;
import dev.incumbent.lease.LeaseTimings;
import dev.incumbent.output.Output;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.store.LeaseStore;
import dev.incumbent.store.StoreCapabilities;
import dev.incumbent.store.StoredRecord;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Applications keep arriving and leaving while the agent's coordinator is unavailable. */
class AgentOutageTest {
  private static final int STANDBYS = 20;
  private static final int CALLERS = 500;

  private final Records records = new Records();
  private final AtomicInteger finished = new AtomicInteger();

  @Test
  @Timeout(60)
  void campaignsOfApplicationsThatLeftEndDuringTheOutage() throws Exception {
    var timings = LeaseTimings.ofTtl(Duration.ofMinutes(1));
    var config = new ClientConfig(timings, "agent", Optional.of(Duration.ofHours(1)));
    try (Coordinator coordinator = StoreCoordinators.connect(records, config, "memory", false)) {
      Output output = new Output(System.out, System.err, false, true);
      AgentContext agent = AgentContext.of(coordinator, timings, Duration.ZERO, output);
      AgentCandidacies all = new AgentCandidacies(agent, new NoFences(), 50);
      AgentCandidacy leader = campaign(all, "held");
      await(() -> leader.refresh() == State.LEADING);
      var standbys = IntStream.range(0, STANDBYS).mapToObj(_ -> campaign(all, "held")).toList();
      await(() -> queued(coordinator) == STANDBYS);

      records.away = true;
      try {
        // Their withdrawals need the store.
        standbys.forEach(AgentOutageTest::leave);
        IntStream.range(0, CALLERS).forEach(it -> leave(campaign(all, "left/" + it)));
        await(() -> finished.get() >= CALLERS);
      } finally {
        records.away = false;
        leave(leader);
      }

      AgentCandidacy live = campaign(all, "live");
      await(() -> live.refresh() == State.LEADING);
      leave(live);
      assertThat(records.list("left/", "", CALLERS)).isEmpty();
    }
  }

  private static void await(BooleanSupplier condition) throws InterruptedException {
    while (!condition.getAsBoolean()) {
      Thread.sleep(10);
    }
  }

  private static int queued(Coordinator coordinator) {
    var read = coordinator.elections().find(new ElectionName("held"), Freshness.LINEARIZABLE);
    return read.join().value().orElseThrow().view().queue().size();
  }

  private static AgentCandidacy campaign(AgentCandidacies all, String election) {
    byte[] body = ("{\"election\": \"" + election + "\"}").getBytes(StandardCharsets.UTF_8);
    return all.campaign(CampaignRequest.of(new ApiRequest("", "", new Headers(), body)));
  }

  private static void leave(AgentCandidacy candidacy) {
    candidacy.call(it -> it.leave(true, Optional.empty(), RemoteCandidacy.WorkResult.NONE));
  }

  /** Counts the campaigns that have finished, which close their fences. */
  private final class NoFences implements AgentFences, AgentFences.Opened {
    @Override
    public Supplier<Opened> opener(List<String> names, ElectionName election) {
      return () -> this;
    }

    @Override
    public String jobDatabase(Optional<String> named, boolean transactional) {
      throw new UnsupportedOperationException();
    }

    @Override
    public Database openJobs(String name, Coordinator coordinator) {
      throw new UnsupportedOperationException();
    }

    @Override
    public boolean isOutage(Exception e) {
      return false;
    }

    @Override
    public Fence opened(int index) {
      throw new IndexOutOfBoundsException(index);
    }

    @Override
    public void applyTo(CampaignConfig.Builder campaign) {}

    @Override
    public void requireUsable() {}

    @Override
    public void close() {
      finished.incrementAndGet();
    }
  }

  private static final class Records implements LeaseStore {
    private final Map<ElectionName, StoredRecord> stored = new TreeMap<>();
    volatile boolean away;

    private Map<ElectionName, StoredRecord> reach() {
      if (away) {
        throw Failure.of(FailureCode.UNAVAILABLE, "the store is down").toException();
      }
      return stored;
    }

    @Override
    public StoreCapabilities capabilities() {
      return new StoreCapabilities(false, Duration.ofMillis(100), Duration.ofSeconds(1));
    }

    @Override
    public String clusterId() {
      return "test";
    }

    @Override
    public synchronized Optional<StoredRecord> read(ElectionName election) {
      return Optional.ofNullable(reach().get(election));
    }

    @Override
    public synchronized boolean compareAndSet(
        ElectionName election, long ifVersion, StoredRecord next) {
      boolean matches = read(election).map(StoredRecord::version).orElse(0L) == ifVersion;
      if (matches) {
        stored.put(election, next);
      }
      return matches;
    }

    @Override
    public synchronized List<ElectionName> list(String prefix, String after, int limit) {
      return reach().keySet().stream()
          .filter(it -> it.value().startsWith(prefix) && it.value().compareTo(after) > 0)
          .limit(limit)
          .toList();
    }

    @Override
    public void onChange(Consumer<ElectionName> changed) {}

    @Override
    public void close() {}
  }
}
