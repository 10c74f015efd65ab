package dev.incumbent.lab.simulation.cluster;

import dev.incumbent.core.machine.CoordinatorState;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.election.CandidateName;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.lab.simulation.Mutation;
import dev.incumbent.lab.simulation.SimScenario;
import dev.incumbent.lab.simulation.SimWorld;
import dev.incumbent.lab.simulation.WorldListener;
import dev.incumbent.lab.simulation.check.ViolationException;
import dev.incumbent.lab.simulation.client.SimApplication;
import dev.incumbent.lab.simulation.client.SimClient;
import dev.incumbent.lab.simulation.client.SimProcess;
import dev.incumbent.lab.simulation.runtime.Scheduler;
import dev.incumbent.lab.simulation.runtime.SimMachine;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * A cluster world that a script controls. It has the same components as a seeded run, and checks
 * the same invariants after each event, but has no faults except those in the script. Clocks agree,
 * every message has the same latency, and every random range yields its midpoint.
 *
 * <p>Processes are named {@code p1}, {@code p2}, …, and nodes {@code n1}, {@code n2}, …
 *
 * <p>A violated invariant throws {@link ViolationException}.
 */
public final class ScriptedCluster {
  /** The TTL of each session, which is the default. */
  public static final long TTL_MILLIS = 5_000;

  private record Trigger(Moment moment, String process, long fromMillis, Runnable action) {}

  private final SimWorld world;
  private final RaftGroup group;
  private final Transcript transcript;
  private final List<Trigger> triggers = new ArrayList<>();
  private Optional<CoordinatorState> backup = Optional.empty();

  /**
   * @param onSuspicionMask a bit for each process whose candidate is {@code ON_SUSPICION}
   */
  public ScriptedCluster(int nodes, int processes, int onSuspicionMask) {
    SimScenario.Shape shape =
        new SimScenario.Shape(
            nodes,
            processes,
            /* elections= */ 1,
            TTL_MILLIS,
            onSuspicionMask,
            /* withinRateBound= */ true,
            /* healthChecked= */ false,
            /* preferred= */ false,
            /* lockDelayMillis= */ 0,
            /* faultPhaseMillis= */ 60_000,
            /* store= */ Optional.empty(),
            /* keys= */ false,
            /* adminWorkload= */ false,
            /* logBackpressure= */ false,
            /* fences= */ 1,
            /* fencingActions= */ false,
            /* maxOutageMillis= */ 0);
    transcript = new Transcript(this::nowNanos);
    WorldListener listener = new TranscriptRecorder(transcript, this::onMoment);
    world = new SimWorld(new SimScenario(1, shape, List.of()), Mutation.NONE, listener, true);
    group = ((SimCluster) world.coordinator).group();
  }

  private long nowNanos() {
    return world.scheduler.now();
  }

  private void onMoment(Moment moment, String process) {
    for (Trigger trigger : List.copyOf(triggers)) {
      if (trigger.moment == moment
          && trigger.process.equals(process)
          && nowNanos() >= trigger.fromMillis * Scheduler.MILLI) {
        triggers.remove(trigger);
        trigger.action.run();
      }
    }
  }

  private void narrate(String text) {
    transcript.line("SCRIPT", "", text);
  }

  /** Schedules an action at that time. */
  public void at(long millis, Runnable action) {
    world.scheduler.at(millis * Scheduler.MILLI, action);
  }

  /** Schedules an action for the first such moment of a process from that time on. */
  public void at(Moment moment, String process, long fromMillis, Runnable action) {
    triggers.add(new Trigger(moment, process, fromMillis, action));
  }

  /** Runs until that time, and returns the transcript. */
  public List<String> play(long untilMillis) {
    world.start();
    world.runUntil(untilMillis * Scheduler.MILLI);
    if (!triggers.isEmpty()) {
      throw new IllegalStateException("what the script waits for has not come: " + triggers);
    }
    return transcript.finish();
  }

  private SimProcess process(String name) {
    return world.processes.stream()
        .filter(it -> it.machine().toString().equals(name))
        .findAny()
        .orElseThrow();
  }

  private SimClient client(String process) {
    return Objects.requireNonNull(process(process).client());
  }

  private RaftMember node(String name) {
    return group.members().stream()
        .filter(it -> it.node().name().equals(name))
        .findAny()
        .orElseThrow();
  }

  private SimMachine machine(String name) {
    return name.startsWith("n") ? node(name).machine() : process(name).machine();
  }

  /** Kills a process. The other ends of its streams see them close. */
  public void crash(String process) {
    narrate(process + " is killed");
    process(process).crash(true);
  }

  /** Restarts a process. */
  public void restart(String process) {
    narrate(process + " is started again");
    process(process).start();
  }

  /** Pauses a process or a node. */
  public void pause(String name) {
    narrate(name + " stands still");
    machine(name).pause();
    group.connectivityChanged();
  }

  /** Resumes a process or a node, starting with the messages that arrived during the pause. */
  public void resume(String name) {
    narrate(name + " goes on");
    machine(name).resume();
    group.connectivityChanged();
  }

  /** Partitions two groups of machines from each other. */
  public void cut(List<String> these, List<String> from) {
    narrate("nothing passes between " + join(these) + " and " + join(from));
    setLinks(these, from, false);
  }

  /** Heals the partition between two groups of machines. */
  public void heal(List<String> these, List<String> from) {
    narrate("everything passes between " + join(these) + " and " + join(from));
    setLinks(these, from, true);
  }

  private static String join(List<String> names) {
    return String.join(" ", names);
  }

  private void setLinks(List<String> these, List<String> others, boolean up) {
    for (String name : these) {
      for (String other : others) {
        for (List<SimMachine> direction : directions(machine(name), machine(other))) {
          if (up) {
            world.network.heal(direction.get(0), direction.get(1));
          } else {
            world.network.cut(direction.get(0), direction.get(1));
          }
        }
      }
    }
    group.connectivityChanged();
  }

  private static List<List<SimMachine>> directions(SimMachine machine, SimMachine other) {
    return Arrays.asList(List.of(machine, other), List.of(other, machine));
  }

  /** Resets a process's stream to the Raft leader, which drops the messages in flight. */
  public void resetAtLeader(String process) {
    RaftMember leader = Objects.requireNonNull(group.leader());
    narrate("the stream between " + process + " and " + leader.node().name() + " is reset");
    ClusterTransport.streams(client(process)).stream()
        .filter(stream -> stream.node() == leader.node())
        .forEach(stream -> stream.reset(true, true));
  }

  /** Makes a process's work ignore its stop signal for a TTL and a half. */
  public void hangWork(String process) {
    narrate("the work of " + process + " hangs: it will return late");
    client(process).application().setStuck(true);
  }

  /** An operator revokes the current leadership, through a process's client. */
  public void revoke(String viaProcess) {
    narrate("an operator revokes the leadership, through " + viaProcess);
    group
        .log()
        .state()
        .election(SimApplication.electionName(0))
        .flatMap(view -> view.holder())
        .ifPresent(holder -> sendRevoke(viaProcess, holder.token()));
  }

  private void sendRevoke(String viaProcess, FencingToken token) {
    Operation revoke = new Operation.Revoke(SimApplication.electionName(0), token);
    client(viaProcess).application().calls().change(client(viaProcess), revoke);
  }

  /** An operator requests a planned handover, through a process's client. */
  public void handOver(String viaProcess, String to) {
    narrate("an operator asks for a hand-over to " + to + ", through " + viaProcess);
    Operation request =
        new Operation.RequestHandover(SimApplication.electionName(0), new CandidateName(to));
    client(viaProcess).application().calls().change(client(viaProcess), request);
  }

  /** Takes a backup. */
  public void backUp() {
    narrate("a backup is made");
    backup = Optional.of(group.log().state());
  }

  /** Destroys every node, and starts new ones from the backup. */
  public void restore() {
    narrate("every node is lost");
    group.members().forEach(member -> group.crash(member, true));
    group.restore(backup.orElseThrow());
    world.invariants.onRestore(group.log().state());
    world.scheduler.after(500 * Scheduler.MILLI, this::startNodes);
  }

  private void startNodes() {
    narrate("new nodes begin with the backup");
    group.members().forEach(group::start);
    group.log().state().election(SimApplication.electionName(0)).stream()
        .flatMap(view -> view.history().stream())
        .forEach(past ->
            transcript.line("history", past.token(), past.candidate() + " " + past.reason()));
  }

  /** Closes a process's client. */
  public void closeClient(String process) {
    narrate(process + " closes its client");
    client(process).close();
  }
}
