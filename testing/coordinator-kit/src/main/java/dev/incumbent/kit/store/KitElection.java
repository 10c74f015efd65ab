package dev.incumbent.kit.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.kit.coordinator.Patience;
import dev.incumbent.kit.coordinator.QuiescenceProbe;
import dev.incumbent.lease.LeaseTimings;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.spi.Coordinators;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * Three candidates in one election, each with its own client, proxy and work thread, sharing one
 * fence. An observer continuously samples which leaderships are valid.
 *
 * <p>Threads: confined to the check's thread.
 */
final class KitElection implements AutoCloseable {
  private static final List<String> NAMES = List.of("one", "two", "three");
  private static final long SAMPLE_INTERVAL_NANOS = 4_000_000;

  private final StoreUnderFaults underTest;
  private final WiredClients clients;
  private final ElectionName election = new ElectionName("faults-" + UUID.randomUUID());
  private final LeadershipTimeline timeline = new LeadershipTimeline();
  private final VerifyingFence fence = new VerifyingFence();
  private final List<KitCandidate> candidates = new ArrayList<>();
  private volatile boolean churning;
  private volatile boolean closed;

  KitElection(StoreUnderFaults underTest) {
    this.underTest = underTest;
    this.clients = new WiredClients(underTest.server());
  }

  void start() throws IOException {
    LeaseTimings timings = LeaseTimings.ofTtl(underTest.lease());
    for (String name : NAMES) {
      ClientConfig config = new ClientConfig(timings, name, Optional.of(underTest.patience()));
      Coordinator client =
          clients.connect(underTest.hasSharedRenewals() ? config.withSharedRenewals() : config);
      candidates.add(new KitCandidate(name, election, client, fence, timeline));
    }
    Thread observer = new Thread(this::observe, "leadership-observer");
    observer.setDaemon(true);
    observer.start();
    candidates.forEach(KitCandidate::campaign);
  }

  private void observe() {
    while (!closed) {
      timeline.sample();
      if (churning) {
        long from = System.nanoTime() - underTest.lease().toNanos() / 20;
        candidates.forEach(it -> it.resignIfStartedBy(from));
      }
      LockSupport.parkNanos(SAMPLE_INTERVAL_NANOS);
    }
  }

  ElectionName name() {
    return election;
  }

  /** Waits until any candidate leads, and returns its leadership. */
  SampledLeadership awaitLeader() {
    long longAgo = Long.MIN_VALUE / 2 + System.nanoTime();
    var _ = await("a leader is elected", longAgo);
    awaitQuiescence();
    return await("a leader is elected", longAgo);
  }

  private void awaitQuiescence() {
    if (underTest.hasSharedRenewals()) {
      Duration renewal = LeaseTimings.ofTtl(underTest.lease()).renewal();
      try (Coordinator probe =
          Coordinators.connect(underTest.server().url(), ClientConfig.of("probe"))) {
        new QuiescenceProbe(probe, renewal, underTest.patience()).await(election);
      }
    }
  }

  /** Makes the current leader resign, and waits for a new leadership. */
  SampledLeadership changeLeader() {
    long from = System.nanoTime();
    candidates.forEach(it -> it.resignIfStartedBy(from));
    return await("a new leader is elected", from);
  }

  /** Waits until a successor takes over from a leader that does not resign. */
  void awaitSuccessor(SampledLeadership leader) {
    await("a successor takes over", leader.startNanos());
  }

  private SampledLeadership await(String what, long from) {
    List<SampledLeadership> found = new ArrayList<>();
    until(
        what,
        () -> {
          timeline.after(from).ifPresent(found::add);
          return !found.isEmpty();
        });
    return found.getFirst();
  }

  /** Waits until every candidate has read this leadership from the store, or it has ended. */
  void awaitObservedByAll(SampledLeadership leader) {
    until(
        "all candidates have observed " + leader,
        () -> !leader.isValid() || candidates.stream().allMatch(it -> it.knows(leader)));
    awaitQuiescence();
  }

  private void until(String what, BooleanSupplier condition) {
    if (!new Patience(underTest.patience()).sees(condition)) {
      throw new AssertionError(
          "condition not met within " + underTest.patience() + ": " + what + "; " + timeline);
    }
  }

  /** Lets the election run for the given number of leases. */
  void runForLeases(double leases) {
    Duration time = Duration.ofNanos((long) (underTest.lease().toNanos() * leases));
    boolean _ = new Patience(time).sees(() -> false);
  }

  /**
   * While set, each leader resigns shortly after it starts, so grants and releases are continuous.
   */
  void setChurning(boolean value) {
    churning = value;
  }

  /** Declares that the record may now lack acknowledged writes, so old tokens can recur. */
  void expectOldTokens() {
    fence.expectOldTokens();
  }

  TcpProxy proxyOf(SampledLeadership leader) {
    return candidates.stream()
        .filter(it -> it.leads(leader))
        .map(it -> clients.proxyOf(it.client()))
        .findFirst()
        .orElseThrow();
  }

  List<TcpProxy> proxies() {
    return candidates.stream().map(it -> clients.proxyOf(it.client())).toList();
  }

  /** Forwards new connections to the server's current port. */
  void retargetProxies() {
    proxies().forEach(proxy -> proxy.leadTo(underTest.server().port()));
  }

  void assertNoViolations() {
    assertThat(timeline.violations()).as("two leaders, or a token that is not larger").isEmpty();
    assertThat(fence.violations()).as("a valid leader that the fence had to reject").isEmpty();
  }

  /** Closes the clients concurrently, because each may have to wait for its last calls. */
  @Override
  public void close() {
    proxies().forEach(TcpProxy::mend);
    List<CompletableFuture<Void>> leaving =
        candidates.stream().map(it -> CompletableFuture.runAsync(it::leave)).toList();
    try {
      until("every client is closed", () -> leaving.stream().allMatch(CompletableFuture::isDone));
    } finally {
      closed = true;
      clients.close();
    }
  }
}
