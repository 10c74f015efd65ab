package dev.incumbent.lab.simulation.workload;

import dev.incumbent.codec.Bytes;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.protocol.Query;
import dev.incumbent.core.session.ClientEvent;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.ElectionEvent;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.OperatorAct;
import dev.incumbent.election.Revocation;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.lab.simulation.Exercised;
import dev.incumbent.lab.simulation.SimEnvironment;
import dev.incumbent.lab.simulation.client.SimApplication;
import dev.incumbent.lab.simulation.client.SimCalls;
import dev.incumbent.lab.simulation.client.SimClient;
import dev.incumbent.lab.simulation.runtime.Scheduler;
import dev.incumbent.lab.simulation.runtime.SeededRandom;
import java.util.List;
import java.util.Optional;

/**
 * The administrative requests of one process: status queries, backups, metadata updates, scheduled
 * handovers, and cleanups of fences, predecessors and elections. None of them may violate an
 * invariant or disturb an unrelated leader.
 */
public final class AdminWorkload {
  private static final ElectionName SPARE = new ElectionName("spare");

  private final SimEnvironment environment;
  private final SimClient client;
  private final SeededRandom random;
  private final SeededRandom cleanupRandom;
  private boolean spareExisted;

  public AdminWorkload(SimEnvironment environment, SimClient client) {
    this.environment = environment;
    this.client = client;
    random = environment.random("people " + client);
    cleanupRandom = environment.random("tidying " + client);
  }

  /** Whether the event is this workload's release of the unused election. */
  public static boolean causes(ElectionEvent end) {
    return end.election().equals(SPARE) && end.reason().equals(Optional.of(EndReason.RESIGNED));
  }

  public void start() {
    scheduleStep();
    scheduleCleanup();
  }

  private void scheduleStep() {
    client.machine().after(random.between(200, 1_500) * Scheduler.MILLI, this::step);
  }

  private void scheduleCleanup() {
    client
        .machine()
        .after(cleanupRandom.between(50, 400) * Scheduler.MILLI, this::createOrRemoveSpare);
  }

  /**
   * Campaigns in an unused election, or removes it. The client immediately releases a grant for
   * which it has no candidate.
   */
  private void createOrRemoveSpare() {
    if (environment.faultFree) {
      return;
    }
    boolean spareExists = client.coordinator().election(SPARE).isPresent();
    if (spareExisted && !spareExists) {
      environment.tally.count(Exercised.ELECTION_REMOVED);
    }
    spareExisted = spareExists;
    client
        .application()
        .calls()
        .change(client, cleanupRandom.chance(50) ? new Operation.Remove(SPARE) : spareCampaign());
    scheduleCleanup();
  }

  private Operation spareCampaign() {
    return new Operation.Campaign(
        SPARE,
        new CandidateName("spare " + client),
        0,
        Revocation.AFTER_LEASE,
        List.of(),
        "",
        Bytes.EMPTY,
        false,
        0);
  }

  private void step() {
    switch (random.index(10)) {
      case 0 -> query(new Query.Elections("", random.chance(50) ? "" : "e1", limit()), false);
      case 1 ->
          query(
              new Query.Election(SimApplication.electionName(random.index(3))), random.chance(50));
      case 2 -> query(new Query.Notable(limit()), random.chance(50));
      case 3 -> query(new Query.NodeStatus(), random.chance(50));
      case 4 -> query(new Query.Backup(), random.chance(30));
      case 5 -> client.application().observer().restart();
      case 6 -> updateMetadata();
      case 7 -> client.application().observer().overflow();
      case 8 -> scheduleHandover();
      default -> cleanUpHistory();
    }
    scheduleStep();
  }

  /** A page size. It is sometimes 0, which must be rejected. */
  private int limit() {
    return (int) random.between(0, 3);
  }

  private void query(Query query, boolean stale) {
    List<String> nodes = client.coordinator().addresses();
    Optional<String> node =
        random.chance(30) ? Optional.of(nodes.get(random.index(nodes.size()))) : Optional.empty();
    SimCalls calls = client.application().calls();
    calls.read(client, new ClientEvent.Ask(calls.nextCallId(), query, stale, node), _ -> {});
  }

  /** Changes the metadata that observers see. */
  private void updateMetadata() {
    if (!client.application().candidacies().isEmpty()) {
      long candidacy = client.application().candidacies().firstKey();
      Bytes text = Bytes.utf8("as of " + environment.scheduler.now());
      long call = client.application().calls().nextCallId();
      client.deliver(new ClientEvent.UpdateMetadata(call, candidacy, text));
    }
  }

  /** Schedules a handover to a random candidate, but only while faults are still injected. */
  private void scheduleHandover() {
    if (!environment.faultFree && !client.application().candidacies().isEmpty()) {
      long candidacy = client.application().candidacies().firstKey();
      CandidateName successor =
          environment.scenario.candidate(
              random.between(1, environment.scenario.shape().processes()));
      long millis = random.between(1, 2 * environment.scenario.shape().ttlMillis());
      environment.tally.count(Exercised.HANDOVER_LATER);
      long call = client.application().calls().nextCallId();
      client.deliver(
          new ClientEvent.HandOver(call, candidacy, successor, millis * Scheduler.MILLI));
    }
  }

  /**
   * Retires a fence, forgets a past leader or confirms its death. Retiring is safe here, because
   * every leader claims this fence anyway.
   */
  private void cleanUpHistory() {
    ElectionName election =
        SimApplication.electionName(random.index(environment.scenario.shape().elections()));
    List<ElectionView.Past> past =
        client.coordinator().election(election).map(ElectionView::history).orElse(List.of());
    if (!past.isEmpty()) {
      FencingToken token = past.get(random.index(past.size())).token();
      OperatorAct act =
          switch (random.index(3)) {
            case 0 -> new OperatorAct.RetireFence(SimApplication.firstFence(election.value()));
            case 1 -> new OperatorAct.ForgetPredecessor(token);
            default -> new OperatorAct.ConfirmDead(token);
          };
      environment.tally.count(Exercised.OPERATOR_FORGETS);
      client.application().calls().change(client, new Operation.Operate(election, act));
    }
  }
}
