package dev.incumbent.lab.simulation.client;

import dev.incumbent.codec.Bytes;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.session.CandidacySettings;
import dev.incumbent.core.session.CandidacySettings.HealthSettings;
import dev.incumbent.core.session.CandidacySettings.PreferenceSettings;
import dev.incumbent.core.session.ClientAction;
import dev.incumbent.core.session.ClientEvent;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Revocation;
import dev.incumbent.fencing.FencingStep;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.lab.simulation.SimScenario;
import dev.incumbent.lab.simulation.SimWorld;
import dev.incumbent.lab.simulation.runtime.Agenda;
import dev.incumbent.lab.simulation.runtime.SimMachine;
import dev.incumbent.lab.simulation.runtime.SimNetwork;
import dev.incumbent.lab.simulation.workload.Keys;
import dev.incumbent.lab.simulation.workload.People;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/** One process' candidacies, one an election, and their leaderships. */
public final class SimStanding {
  /** What a process does in elections. */
  public enum Role {
    /** It campaigns in each, again and again. */
    CANDIDATE,
    /** It campaigns once in the first, and only if that is vacant. */
    CALLER,
    /** It does not campaign. */
    OPERATOR
  }

  private final SimWorld world;
  private final SimClient client;
  private final int number;
  private final int life;
  private final SimLeases leases;
  private final SimCalls calls;
  private final SimObserver observer;
  private final Keys keys;
  private final List<SimLeadership> leaderships = new ArrayList<>();
  private final TreeMap<Long, Integer> elections = new TreeMap<>();
  private final List<SimNetwork.Pipe> out = new ArrayList<>();
  private final List<SimNetwork.Pipe> back = new ArrayList<>();
  private final List<FencingStep> fencing;
  private Role role = Role.CANDIDATE;
  private long lastCandidacy;
  private boolean closing;
  private boolean sick;
  private boolean stuck;

  SimStanding(SimWorld world, SimClient client, int number, int life) {
    this.world = world;
    this.client = client;
    this.number = number;
    this.life = life;
    leases = new SimLeases(client);
    calls = new SimCalls(world);
    observer = new SimObserver(world, client);
    keys = new Keys(world, client);
    fencing = SimFencing.steps(world, client);
  }

  /** As it is stored: the second one's name has another form, too. */
  public static ElectionName election(int index) {
    return new ElectionName((index == 1 ? "\u00e9" : "e") + (index + 1));
  }

  /** As this process writes it: every other one decomposes what it can. */
  private ElectionName written(int index) {
    List<ElectionName> forms = election(index).forms();
    return forms.get(number % forms.size());
  }

  /** An election's first fence. */
  public static String fence(String election) {
    return "fence-" + election;
  }

  /** All fences of an election. */
  List<String> fences(String election) {
    List<String> fences = new ArrayList<>(List.of(fence(election)));
    for (int i = 2; i <= world.scenario.shape().fences(); i++) {
      fences.add(fence(election) + "-" + i);
    }
    return fences;
  }

  /** What is done to each predecessor, in order. */
  List<FencingStep> fencing() {
    return fencing;
  }

  public SimLeases leases() {
    return leases;
  }

  public SimCalls calls() {
    return calls;
  }

  public SimObserver observer() {
    return observer;
  }

  /** Its use of the coordinator's own storage. */
  public Keys keys() {
    return keys;
  }

  /** Nobody stands again. */
  void close() {
    closing = true;
  }

  boolean isSick() {
    return sick;
  }

  public void sick(boolean now) {
    sick = now;
  }

  public boolean isStuck() {
    return stuck;
  }

  public void stuck(boolean now) {
    stuck = now;
  }

  void begin(Role newRole) {
    role = newRole;
    SimMachine storage = world.storage.machine();
    for (int i = 0; i < 2; i++) {
      out.add(world.network.pipe(client.machine(), storage));
      back.add(world.network.pipe(storage, client.machine()));
    }
    if (role == Role.CALLER) {
      campaign(0);
    }
    if (role != Role.CANDIDATE) {
      return;
    }
    for (int i = 0; i < world.scenario.shape().elections(); i++) {
      campaign(i);
    }
    observer.begin();
    if (world.scenario.shape().keys()) {
      keys.begin();
    }
    if (world.scenario.shape().people()) {
      new People(world, client).begin();
    }
  }

  void campaign(int election) {
    long candidacy = ++lastCandidacy;
    elections.put(candidacy, election);
    SimScenario.Shape shape = world.scenario.shape();
    Operation.Campaign campaign =
        new Operation.Campaign(
            written(election),
            new CandidateName("c" + (number + 1)),
            shape.preferred() && number == 0 ? 5 : 1,
            revocation(candidacy),
            fences(election(election).value()),
            "host/" + number + "/" + life + "/1",
            Bytes.EMPTY,
            role == Role.CALLER,
            shape.lockDelayMillis());
    client.tell(new ClientEvent.Campaign(candidacy, campaign, settings(shape)));
  }

  private CandidacySettings settings(SimScenario.Shape shape) {
    long ttl = shape.timings().ttl().toNanos();
    return new CandidacySettings(
        OptionalLong.empty(),
        true,
        fencing.stream().mapToLong(it -> it.timeout().toNanos()).sum(),
        OptionalLong.empty(),
        shape.healthChecked()
            ? Optional.of(new HealthSettings(ttl / 2, ttl / 4, 2, 1, ttl))
            : Optional.empty(),
        shape.preferred() && number == 0
            ? Optional.of(new PreferenceSettings(ttl, ttl))
            : Optional.empty());
  }

  Revocation revocation(long candidacy) {
    boolean suspected = (world.scenario.shape().suspected() >> (number & 7) & 1) == 1;
    return suspected ? Revocation.ON_SUSPICION : Revocation.AFTER_LEASE;
  }

  /** The leaderships that are not over. */
  public List<SimLeadership> leaderships() {
    return leaderships;
  }

  /** Whether the work of a leadership of that election runs. */
  public boolean leads(String election) {
    return leaderships.stream().anyMatch(it -> it.leadsOn() && it.election().equals(election));
  }

  /** Whether it has that leadership, and a clock's reading alone says that it is valid. */
  public boolean saysValid(ElectionName election, long token) {
    return leaderships.stream()
        .filter(it -> it.election().equals(election.value()) && it.token().value() == token)
        .anyMatch(SimLeadership::saysValid);
  }

  boolean promote(ClientAction.Promote action) {
    SimLeases.SimLease lease = leases.find(action.grant().generation());
    if (lease == null) {
      return false;
    }
    SimLeadership leadership = new SimLeadership(world, client, action, lease);
    leaderships.add(leadership);
    leadership.begin();
    return true;
  }

  boolean with(long candidacy, FencingToken token, Consumer<SimLeadership> action) {
    for (SimLeadership leadership : List.copyOf(leaderships)) {
      if (leadership.promote().candidacy() == candidacy && leadership.token().equals(token)) {
        action.accept(leadership);
        return true;
      }
    }
    return false;
  }

  void over(SimLeadership leadership) {
    leaderships.remove(leadership);
  }

  /** A candidacy is over: the candidate stands again, at once or some time later. */
  void finished(long candidacy) {
    Integer election = elections.remove(candidacy);
    if (election != null && !closing && role == Role.CANDIDATE) {
      long pause = client.draw().chance(50) ? 0 : client.draw().between(20, 400);
      client.machine().after(pause * Agenda.MILLI, () -> campaign(election));
    }
  }

  /** Candidacies that stand, by number, with their election's index. */
  public SortedMap<Long, Integer> standing() {
    return elections;
  }

  public void toStorage(Runnable request) {
    out.get(client.draw().index(out.size())).send(request);
  }

  /** An answer of the storage's, on its way back. */
  public void fromStorage(Runnable answer) {
    back.get(client.draw().index(back.size())).send(answer);
  }

  void died() {
    back.forEach(SimNetwork.Pipe::breakOff);
    leaderships.clear();
  }
}
