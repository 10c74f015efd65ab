package dev.incumbent.lab.simulation.outsider;

import dev.incumbent.core.access.Permission;
import dev.incumbent.core.access.Principal;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.protocol.Query;
import dev.incumbent.core.session.CandidacySettings;
import dev.incumbent.core.session.CandidacySettings.HealthSettings;
import dev.incumbent.core.session.ClientAction;
import dev.incumbent.core.session.ClientEvent;
import dev.incumbent.core.session.ClientSettings;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.ElectionView;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.lab.simulation.SimWorld;
import dev.incumbent.lab.simulation.check.ViolationException;
import dev.incumbent.lab.simulation.client.SimApplication;
import dev.incumbent.lab.simulation.client.SimClient;
import dev.incumbent.lab.simulation.client.SimLeadership;
import dev.incumbent.lab.simulation.client.SimWorkload;
import dev.incumbent.lab.simulation.runtime.Scheduler;
import dev.incumbent.lab.simulation.runtime.SeededRandom;
import dev.incumbent.lab.simulation.runtime.SimMachine;
import dev.incumbent.lease.LeaseTimings;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;

/**
 * One more client, which has a {@link Mistake}. It runs during the faults, shares the first
 * process's network links, and closes after the heal. The world's invariants show that it disturbs
 * no other client. Its own rules are these:
 *
 * <pre>
 * accepted    no request succeeds that its mistake forbids, and it never leads
 * unreported  a candidacy that can never lead finishes with a failure
 * unanswered  every call is answered by the time that the client has closed
 * </pre>
 */
public final class Outsider implements SimClient.Listener, SimWorkload {
  private static final String NAME = "outsider";
  private static final int NUMBER = 7;
  private static final long REJECTED_CANDIDACY = 1;
  private static final long UNHEALTHY_CANDIDACY = 2;
  private static final long LATE_CANDIDACY = 3;

  /** Each is just above a limit of the client. */
  private static final int FLOOD_CHANGES = 16_400;

  private static final int MANY_ELECTIONS = 2_300;
  private static final int MANY_OBSERVERS = 1_002;

  private final SimWorld world;
  private final SeededRandom random;
  private final Mistake mistake;
  private final SimClient client;

  /** The pending calls, each with whether it must fail. */
  private final TreeMap<Long, Boolean> calls = new TreeMap<>();

  private final TreeSet<Long> candidacies = new TreeSet<>();
  private boolean closing;

  public Outsider(SimWorld world) {
    this.world = world;
    random = world.random(NAME);
    mistake = Mistake.choose(random, world.scenario.shape().store().isPresent());
    permissions().ifPresent(it -> world.credentials.put(NAME, new Principal(NAME, it)));
    SimMachine machine = world.newMachine(world.processes.getFirst().machine().number(), NAME);
    machine.start();
    client =
        new SimClient(
            world,
            world.coordinator,
            it ->
                mistake == Mistake.BAD_CERTIFICATE
                    ? new FailingHandshakes(it)
                    : world.coordinator.newTransport(it, NUMBER * 1_000L),
            _ -> this,
            this,
            machine,
            NUMBER,
            1);
  }

  private Optional<List<Permission>> permissions() {
    return switch (mistake) {
      case NO_PERMISSION -> Optional.of(List.of());
      case OBSERVES_ONLY -> Optional.of(List.of(Permission.OBSERVE));
      case LEADS_ELSEWHERE -> Optional.of(List.of(Permission.lead("elsewhere")));
      default -> Optional.empty();
    };
  }

  @Override
  public ClientSettings settings(ClientSettings usual) {
    if (mistake == Mistake.TTL_SHORTENED) {
      return usual.withLongerTtl(usual.timings().ttl().plusSeconds(4));
    }
    if (mistake != Mistake.TTL_TOO_LONG) {
      return usual;
    }
    Duration tooLong =
        world.scenario.shape().store().isPresent()
            ? LeaseTimings.MAX_TTL
            : usual.timings().ttl().multipliedBy(2);
    return new ClientSettings(
            LeaseTimings.ofTtl(tooLong),
            usual.label(),
            usual.addresses(),
            usual.timeoutNanos(),
            usual.maxWallGainMillis(),
            usual.suspects())
        .withOwner(usual.owner());
  }

  /** Starts the client at a random time of the fault phase's first half. */
  @Override
  public void start() {
    after(world.scenario.shape().faultPhaseMillis() / 2, this::begin);
  }

  private void begin() {
    world.trace.record(client.machine(), mistake::toString);
    client.deliver(new ClientEvent.Started());
    if (mistake != Mistake.MANY_OBSERVERS && random.chance(50)) {
      client.application().observer().start();
    }
    switch (mistake) {
      case FLOOD -> flood();
      case MANY_ELECTIONS -> useManyElections();
      case MANY_OBSERVERS -> observeManyTimes();
      case SLOW_HEALTH_CHECK -> campaign(UNHEALTHY_CANDIDACY, withSlowHealthCheck());
      default -> {
        if (mistake.preventsChanges()) {
          campaign(REJECTED_CANDIDACY, CandidacySettings.defaults());
        }
      }
    }
    step();
  }

  private void flood() {
    for (int i = 0; i < FLOOD_CHANGES; i++) {
      change(new Operation.Remove(BadRequests.ABSENT), false);
    }
    after(200, this::close);
  }

  private void useManyElections() {
    boolean queries = random.chance(50);
    for (int i = 0; i < MANY_ELECTIONS; i++) {
      ElectionName name = new ElectionName("absent/" + i);
      after(
          500,
          queries
              ? () -> ask(new Query.Election(name), Optional.empty())
              : () -> change(new Operation.Remove(name), false));
    }
  }

  /** The surplus ones are rejected, and keep trying until the client closes. */
  private void observeManyTimes() {
    for (int i = 1; i <= MANY_OBSERVERS; i++) {
      var observe = new ClientEvent.Observe(i, List.of(BadRequests.ABSENT));
      after(500, () -> client.deliver(observe));
    }
    client.machine().after(600 * Scheduler.MILLI, this::close);
  }

  /** A simulated health check takes 5 ms. */
  private static CandidacySettings withSlowHealthCheck() {
    var health = new HealthSettings(100 * Scheduler.MILLI, Scheduler.MILLI, 1, 1, 0);
    return new CandidacySettings(
        OptionalLong.empty(),
        true,
        0,
        OptionalLong.empty(),
        Optional.of(health),
        Optional.empty(),
        Optional.empty());
  }

  private void step() {
    if (closing || world.faultFree) {
      return;
    }
    int index = random.index(world.scenario.shape().elections());
    ElectionName election = SimApplication.electionName(index);
    if (random.chance(25)) {
      List<String> nodes = world.coordinator.addresses();
      ask(
          random.chance(50) ? new Query.Elections("e", "", 1) : new Query.Notable(1),
          Optional.of(nodes.get(random.index(nodes.size()))).filter(_ -> random.chance(30)));
    } else if (mistake == Mistake.BAD_REQUESTS) {
      FencingToken token =
          world
              .coordinator
              .election(election)
              .flatMap(ElectionView::holder)
              .map(ElectionView.Holder::token)
              .orElse(new FencingToken(1));
      Operation operation = BadRequests.choose(random, election, token);
      change(operation, BadRequests.mustFail(operation));
    } else {
      change(new Operation.Remove(BadRequests.ABSENT), mistake.preventsChanges());
    }
    after(200, this::step);
  }

  private void campaign(long candidacy, CandidacySettings settings) {
    candidacies.add(candidacy);
    var operation = BadRequests.campaign(SimApplication.electionName(0), List.of(), "host");
    client.deliver(new ClientEvent.Campaign(candidacy, operation, settings));
  }

  private void change(Operation operation, boolean mustFail) {
    client.deliver(new ClientEvent.Change(call(mustFail), operation));
  }

  private void ask(Query query, Optional<String> node) {
    if (!closing) {
      boolean mustFail = mistake == Mistake.NO_PERMISSION || mistake == Mistake.BAD_CERTIFICATE;
      client.deliver(new ClientEvent.Ask(call(mustFail), query, random.chance(50), node));
    }
  }

  private long call(boolean mustFail) {
    long call = client.application().calls().nextCallId();
    calls.put(call, mustFail);
    return call;
  }

  private void after(long maxMillis, Runnable task) {
    client.machine().after(random.between(0, maxMillis * Scheduler.MILLI), task);
  }

  /** Another thread's campaign races with the close. */
  private void close() {
    if (!closing) {
      closing = true;
      client.close();
      campaign(LATE_CANDIDACY, CandidacySettings.defaults());
    }
  }

  /** Closes the client, after the faults have healed, and checks that nothing is left open. */
  public void finish() {
    if (mistake != Mistake.BAD_CERTIFICATE) {
      // A certificate can be replaced, so its candidacy keeps trying.
      await("unreported", () -> !candidacies.contains(REJECTED_CANDIDACY));
    }
    close();
    await("unanswered", () -> client.isClosed() && calls.isEmpty() && candidacies.isEmpty());
    client.machine().crash();
    client.transport().onCrash(true);
  }

  private void await(String rule, BooleanSupplier condition) {
    long untilNanos = world.scheduler.now() + 20_000 * Scheduler.MILLI;
    while (!condition.getAsBoolean()) {
      if (world.scheduler.now() >= untilNanos) {
        throw violation(
            rule, "candidacies " + candidacies + " and " + calls.size() + " calls are open");
      }
      world.runUntil(world.scheduler.now() + 10 * Scheduler.MILLI);
    }
  }

  @Override
  public void onEvent(SimClient own, ClientEvent event, List<ClientAction> actions) {
    for (ClientAction action : actions) {
      if (action instanceof ClientAction.Answer answer) {
        onSuccess(answer.call(), action);
      } else if (action instanceof ClientAction.AnswerRead answer) {
        onSuccess(answer.call(), action);
      } else if (action instanceof ClientAction.Fail fail) {
        calls.remove(fail.call());
      } else if (action instanceof ClientAction.Promote) {
        throw violation("accepted", action);
      } else if (action instanceof ClientAction.Finished end) {
        candidacies.remove(end.candidacy());
        if (end.failure().isEmpty() && !closing) {
          throw violation("unreported", end);
        }
      }
    }
  }

  private void onSuccess(long call, ClientAction answer) {
    if (Boolean.TRUE.equals(calls.remove(call))) {
      throw violation("accepted", answer);
    }
  }

  @Override
  public Work lead(SimLeadership leadership) {
    throw violation("accepted", leadership);
  }

  private ViolationException violation(String rule, Object what) {
    return new ViolationException(rule, "the client with " + mistake + ": " + what);
  }
}
