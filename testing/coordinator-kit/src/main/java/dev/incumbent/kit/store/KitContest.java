package dev.incumbent.kit.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.kit.coordinator.Patience;
import dev.incumbent.lease.LeaseTimings;
import dev.incumbent.spi.ClientConfig;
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
final class KitContest implements AutoCloseable {
  private static final List<String> NAMES = List.of("one", "two", "three");
  private static final long LOOK_EVERY_NANOS = 4_000_000;

  private final StoreUnderFaults under;
  private final WiredClients clients;
  private final ElectionName election = new ElectionName("faults-" + UUID.randomUUID());
  private final WitnessedSuccession succession = new WitnessedSuccession();
  private final WitnessFence fence = new WitnessFence();
  private final List<KitContestant> contestants = new ArrayList<>();
  private volatile boolean hurried;
  private volatile boolean over;

  KitContest(StoreUnderFaults under) {
    this.under = under;
    this.clients = new WiredClients(under.server());
  }

  void begin() throws IOException {
    LeaseTimings timings = LeaseTimings.ofTtl(under.lease());
    for (String name : NAMES) {
      ClientConfig config = new ClientConfig(timings, name, Optional.of(under.patience()));
      Coordinator client = clients.connect(config);
      contestants.add(new KitContestant(name, election, client, fence, succession));
    }
    Thread witness = new Thread(this::witness, "witness");
    witness.setDaemon(true);
    witness.start();
    contestants.forEach(KitContestant::stand);
  }

  private void witness() {
    while (!over) {
      succession.look();
      if (hurried) {
        long from = System.nanoTime() - under.lease().toNanos() / 20;
        contestants.forEach(it -> it.giveUp(from));
      }
      LockSupport.parkNanos(LOOK_EVERY_NANOS);
    }
  }

  ElectionName election() {
    return election;
  }

  /** Whoever leads. */
  WitnessedLeadership awaitLeader() {
    return await("a leader is elected", Long.MIN_VALUE / 2 + System.nanoTime());
  }

  /** Has whoever leads give up, and waits until somebody leads anew. */
  WitnessedLeadership changeLeader() {
    long from = System.nanoTime();
    contestants.forEach(it -> it.giveUp(from));
    return await("a new leader is elected", from);
  }

  /** Waits until somebody takes over from a leader that does not give up. */
  void awaitSuccessor(WitnessedLeadership leader) {
    await("a successor takes over", leader.begunNanos());
  }

  private WitnessedLeadership await(String what, long from) {
    List<WitnessedLeadership> found = new ArrayList<>();
    until(
        what,
        () -> {
          succession.after(from).ifPresent(found::add);
          return !found.isEmpty();
        });
    return found.get(0);
  }

  /** Waits until every candidate has read that it leads, as far as it still does. */
  void awaitKnown(WitnessedLeadership leader) {
    until(
        "all candidates have observed " + leader,
        () -> !leader.isValid() || contestants.stream().allMatch(it -> it.knows(leader)));
  }

  private void until(String what, BooleanSupplier condition) {
    if (!new Patience(under.patience()).sees(condition)) {
      throw new AssertionError(
          "condition not met within " + under.patience() + ": " + what + "; " + succession);
    }
  }

  /** Lets so many leases pass. */
  void pass(double leases) {
    Duration time = Duration.ofNanos((long) (under.lease().toNanos() * leases));
    boolean unused = new Patience(time).sees(() -> false);
  }

  /** From now on every leader gives up soon, so that grants and releases never end. */
  void hurry(boolean value) {
    hurried = value;
  }

  /** From now on the record may be older than what was answered. */
  void expectOldTokens() {
    fence.expectOldTokens();
  }

  TcpProxy wireOf(WitnessedLeadership leader) {
    return contestants.stream()
        .filter(it -> it.leads(leader))
        .map(it -> clients.wireOf(it.client()))
        .findFirst()
        .orElseThrow();
  }

  List<TcpProxy> wires() {
    return contestants.stream().map(it -> clients.wireOf(it.client())).toList();
  }

  /** New connections lead to where the server is now. */
  void followTheServer() {
    wires().forEach(proxy -> proxy.leadTo(under.server().port()));
  }

  void judge() {
    assertThat(succession.faults()).as("two leaders, or a token that is not larger").isEmpty();
    assertThat(fence.faults()).as("a valid leader that the fence had to reject").isEmpty();
  }

  /** All at once: each may have to wait for its last calls. */
  @Override
  public void close() {
    wires().forEach(TcpProxy::mend);
    List<CompletableFuture<Void>> leaving =
        contestants.stream().map(it -> CompletableFuture.runAsync(it::leave)).toList();
    try {
      until("every client is closed", () -> leaving.stream().allMatch(CompletableFuture::isDone));
    } finally {
      over = true;
      clients.close();
    }
  }
}
