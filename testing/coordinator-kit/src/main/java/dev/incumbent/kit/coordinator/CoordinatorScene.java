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
abstract class CoordinatorScene extends KitWaits {
  /** So long that nothing in a check can have waited for its end. */
  private static final Duration LONG_LEASE = Duration.ofSeconds(30);

  private final List<Coordinator> clients = new ArrayList<>();
  private final List<WorkGate> gates = new ArrayList<>();
  private final List<Step> mends = new ArrayList<>();
  private final ElectionName election = new ElectionName("kit-" + UUID.randomUUID());

  private CoordinatorUnderTest backend;

  /** Returns the backend to test. Called once per check; all checks may share one backend. */
  protected abstract CoordinatorUnderTest backend() throws Exception;

  @BeforeEach
  public final void openBackend() throws Exception {
    backend = backend();
  }

  @AfterEach
  public final void closeBackend() throws Exception {
    gates.forEach(WorkGate::open);
    for (Step mend : mends) {
      mend.run();
    }
    List<CompletableFuture<Boolean>> closing = new ArrayList<>();
    clients.forEach(client -> closing.add(begin(client::close)));
    for (CompletableFuture<Boolean> one : closing) {
      answer("closing a client", one);
    }
    backend.close();
  }

  @Override
  final CoordinatorUnderTest under() {
    return backend;
  }

  final ElectionName election() {
    return election;
  }

  /** Another election of this check. */
  final ElectionName elsewhere(String name) {
    return new ElectionName(election + "-" + name);
  }

  /** A client with a lease that does not end while the check runs. */
  final Coordinator client(String label) throws Exception {
    return connect(label, LONG_LEASE);
  }

  /** A client with the short lease. */
  final Coordinator hastyClient(String label) throws Exception {
    return connect(label, backend.lease());
  }

  /** A client with a lease that leaves time to come back from a cut. */
  final Coordinator patientClient(String label) throws Exception {
    return connect(label, backend.lease().multipliedBy(3));
  }

  private Coordinator connect(String label, Duration ttl) throws Exception {
    ClientConfig config =
        new ClientConfig(LeaseTimings.ofTtl(ttl), label, Optional.of(Duration.ofSeconds(10)));
    Coordinator client = backend.connect(config);
    clients.add(client);
    return client;
  }

  /** Closes it now, and not at the end. */
  final void close(Coordinator client) throws Exception {
    clients.remove(client);
    answer("closing a client", begin(client::close));
  }

  final Step cut(Coordinator client) throws Exception {
    Step mend =
        required(backend.cut(), "whose clients cannot be cut off while the check runs").cut(client);
    mends.add(mend);
    return mend;
  }

  /** Its process looks dead from now on. */
  final void kill(Coordinator client) throws Exception {
    mends.add(
        required(backend.kill(), "whose clients cannot be killed while the check runs")
            .cut(client));
  }

  final void mend(Step mend) throws Exception {
    mends.remove(mend);
    mend.run();
  }

  final WorkGate gate() {
    WorkGate gate = new WorkGate();
    gates.add(gate);
    return gate;
  }

  final Contender contender(String name, Contender.Work work) {
    return new Contender(name, journal, work);
  }

  final Contender contender(String name) {
    return contender(name, Contender.UNTIL_TOLD);
  }

  /**
   * One that stands again after its leadership, behind the next. Where records are polled, a
   * hesitation of 100 ms can cost the next its turn (L-4): there this one leads only once.
   */
  final Contender forerunner(Coordinator client, String name) {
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
    return campaign(client, contender, config -> {});
  }

  final Candidacy campaign(
      Coordinator client, Contender contender, Consumer<CampaignConfig.Builder> change) {
    return campaign(client, election, contender, change);
  }

  final Candidacy campaign(
      Coordinator client,
      ElectionName where,
      Contender contender,
      Consumer<CampaignConfig.Builder> change) {
    CampaignConfig.Builder config = CampaignConfig.of(where, contender.name());
    change.accept(config);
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
    return awaitLead(contender, 1);
  }

  /** Campaigns while another leads, and waits until it stands in the queue. */
  final Candidacy queueUp(Coordinator client, Contender contender) {
    return queueUp(client, contender, config -> {});
  }

  /** In this order. */
  final void queueUp(Coordinator client, Contender first, Contender... others) {
    queueUp(client, first);
    for (Contender other : others) {
      queueUp(client, other);
    }
  }

  final Candidacy queueUp(
      Coordinator client, Contender contender, Consumer<CampaignConfig.Builder> change) {
    Candidacy candidacy = campaign(client, contender, change);
    awaitQueued(client, contender);
    return candidacy;
  }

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

  /** Waits until it stands in the queue. */
  final void awaitQueued(Coordinator client, Contender contender) {
    until(contender.name() + " is in the queue", () -> isQueued(client, contender));
  }

  final boolean isQueued(Coordinator client, Contender contender) {
    return view(client)
        .filter(v -> v.queue().stream().anyMatch(w -> w.candidate().equals(contender.name())))
        .isPresent();
  }

  final Optional<ElectionView> view(Coordinator client) {
    return ask("a read", () -> client.elections().find(election, LINEARIZABLE))
        .value()
        .map(Listed::view);
  }

  /** In order, as a journal has it. */
  final void assertJournal(String... notes) {
    assertThat(journal).containsExactly(notes);
  }
}
