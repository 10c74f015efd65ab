package dev.incumbent.kit.coordinator;

import static dev.incumbent.election.Freshness.LINEARIZABLE;
import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.Candidacy;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.Elections.Listed;
import dev.incumbent.election.LeaderTask;
import dev.incumbent.election.Leadership;
import dev.incumbent.kit.coordinator.CoordinatorUnderTest.Step;
import dev.incumbent.lease.LeaseTimings;
import dev.incumbent.spi.ClientConfig;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;

/** The fixture of the checks: one election per check, its clients, and helper methods. */
abstract class CoordinatorFixture extends KitWaits {
  /** Long enough that no check can pass by waiting for it to expire. */
  private static final Duration LONG_LEASE = Duration.ofSeconds(30);

  /** With shared renewals, this makes a record quiescent soon, whatever its TTL. */
  private static final Duration FAST_RENEWAL = Duration.ofMillis(150);

  private final List<Coordinator> clients = new ArrayList<>();
  private final List<WorkGate> gates = new ArrayList<>();
  private final List<Step> reconnects = new ArrayList<>();
  private final ElectionName election = new ElectionName("kit-" + UUID.randomUUID());

  private CoordinatorUnderTest backend;
  private Optional<QuiescenceProbe> probe = Optional.empty();

  /** Returns the backend to test. Called once per check; all checks may share one backend. */
  protected abstract CoordinatorUnderTest backend() throws Exception;

  @BeforeEach
  public final void openBackend() throws Exception {
    backend = backend();
    if (backend.hasSharedRenewals()) {
      probe = Optional.of(new QuiescenceProbe(client("probe"), FAST_RENEWAL, backend.patience()));
    }
  }

  @AfterEach
  public final void closeBackend() throws Exception {
    gates.forEach(WorkGate::open);
    for (Step reconnect : reconnects) {
      reconnect.run();
    }
    List<CompletableFuture<Boolean>> closing = new ArrayList<>();
    clients.forEach(client -> closing.add(runAsync(client::close)));
    for (CompletableFuture<Boolean> one : closing) {
      await("closing a client", one);
    }
    backend.close();
  }

  @Override
  final CoordinatorUnderTest underTest() {
    return backend;
  }

  final ElectionName election() {
    return election;
  }

  /** Returns the name of another election that is private to this check. */
  final ElectionName otherElection(String name) {
    return new ElectionName(election + "-" + name);
  }

  /** Connects a client whose lease does not expire during the check. */
  final Coordinator client(String label) throws Exception {
    return connect(label, LONG_LEASE);
  }

  /** Connects a client with the backend's short lease. */
  final Coordinator shortLeaseClient(String label) throws Exception {
    return connect(label, backend.lease());
  }

  /** Connects a client whose lease leaves time to reconnect after it is cut off. */
  final Coordinator mediumLeaseClient(String label) throws Exception {
    return connect(label, backend.lease().multipliedBy(3));
  }

  private Coordinator connect(String label, Duration ttl) throws Exception {
    LeaseTimings timings = LeaseTimings.ofTtl(ttl);
    Optional<Duration> timeout = Optional.of(Duration.ofSeconds(10));
    Coordinator client =
        backend.connect(
            backend.hasSharedRenewals()
                ? new ClientConfig(timings.withRenewal(FAST_RENEWAL), label, timeout)
                    .withSharedRenewals()
                : new ClientConfig(timings, label, timeout));
    clients.add(client);
    return client;
  }

  /** Closes the client now instead of after the check. */
  final void close(Coordinator client) throws Exception {
    clients.remove(client);
    await("closing a client", runAsync(client::close));
  }

  /** Cuts off the client, and returns the action that reconnects it. */
  final Step cut(Coordinator client) throws Exception {
    Step reconnect =
        required(backend.cut(), "whose clients cannot be cut off while the check runs").cut(client);
    reconnects.add(reconnect);
    return reconnect;
  }

  /** Simulates the death of the client's process. */
  final void kill(Coordinator client) throws Exception {
    reconnects.add(
        required(backend.kill(), "whose clients cannot be killed while the check runs")
            .cut(client));
  }

  /** Runs an action that {@link #cut} returned now, instead of after the check. */
  final void heal(Step reconnect) throws Exception {
    reconnects.remove(reconnect);
    reconnect.run();
  }

  /** Creates a gate that is opened after the check at the latest. */
  final WorkGate gate() {
    WorkGate gate = new WorkGate();
    gates.add(gate);
    return gate;
  }

  final Contender contender(String name, Contender.Work work) {
    return new Contender(name, journal, work);
  }

  final Contender contender(String name) {
    return contender(name, Contender.UNTIL_STOPPED);
  }

  /**
   * Creates a candidate that rejoins the queue behind its successor when its leadership ends. On a
   * polled store, a successor that is 100 ms late can lose its turn (L-4), so there the work of any
   * later leadership returns immediately.
   */
  final Contender outgoingLeader(Coordinator client, String name) {
    boolean isPolled = !client.capabilities().pushes();
    AtomicBoolean hasLed = new AtomicBoolean();
    return contender(
        name,
        leadership -> {
          boolean again = hasLed.getAndSet(true);
          if (!again || !isPolled) {
            leadership.stopSignal().await();
          }
        });
  }

  final Candidacy campaign(Coordinator client, Contender contender) {
    return campaign(client, contender, _ -> {});
  }

  final Candidacy campaign(
      Coordinator client, Contender contender, Consumer<CampaignConfig.Builder> options) {
    return campaign(client, election, contender, options);
  }

  final Candidacy campaign(
      Coordinator client,
      ElectionName electionName,
      Contender contender,
      Consumer<CampaignConfig.Builder> options) {
    CampaignConfig.Builder config = CampaignConfig.of(electionName, contender.name());
    options.accept(config);
    return campaign(client, config.build(), contender);
  }

  final Candidacy campaign(Coordinator client, CampaignConfig config, LeaderTask task) {
    return call("a call of campaign", () -> client.campaign(config, task));
  }

  final CampaignConfig configOf(String candidate) {
    return CampaignConfig.of(election, new CandidateName(candidate)).build();
  }

  /** Campaigns, and waits until the work runs. */
  final Leadership lead(Coordinator client, Contender contender) {
    campaign(client, contender);
    Leadership leadership = awaitLead(contender, 1);
    probe.ifPresent(it -> it.await(election));
    return leadership;
  }

  /** Campaigns while another candidate leads, and waits until this one is in the queue. */
  final Candidacy enqueue(Coordinator client, Contender contender) {
    return enqueue(client, contender, _ -> {});
  }

  /** Enqueues the candidates in the given order. */
  final void enqueue(Coordinator client, Contender first, Contender... others) {
    enqueue(client, first);
    for (Contender other : others) {
      enqueue(client, other);
    }
  }

  final Candidacy enqueue(
      Coordinator client, Contender contender, Consumer<CampaignConfig.Builder> options) {
    Candidacy candidacy = campaign(client, contender, options);
    awaitQueued(client, contender);
    probe.ifPresent(it -> it.await(election));
    return candidacy;
  }

  /** Waits until the candidate has led the given number of times, and returns that leadership. */
  final Leadership awaitLead(Contender contender, int times) {
    until(
        contender.name() + " has been elected " + times + " time(s)",
        () -> contender.led().size() >= times);
    return contender.led().get(times - 1);
  }

  final Contender.End awaitEnd(Contender contender, int times) {
    until(
        contender.name() + " has been notified of " + times + " end(s)",
        () -> contender.ends().size() >= times);
    return contender.ends().get(times - 1);
  }

  /** Waits until the candidate is in the queue. */
  final void awaitQueued(Coordinator client, Contender contender) {
    until(contender.name() + " is in the queue", () -> isQueued(client, contender));
  }

  final boolean isQueued(Coordinator client, Contender contender) {
    return view(client)
        .filter(v -> v.queue().stream().anyMatch(w -> w.candidate().equals(contender.name())))
        .isPresent();
  }

  final Optional<ElectionView> view(Coordinator client) {
    return request("a read", () -> client.elections().find(election, LINEARIZABLE))
        .value()
        .map(Listed::view);
  }

  /** Asserts that the journal has exactly these entries, in this order. */
  final void assertJournal(String... entries) {
    assertThat(journal).containsExactly(entries);
  }
}
