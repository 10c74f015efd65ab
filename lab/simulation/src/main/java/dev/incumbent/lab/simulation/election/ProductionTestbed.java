package dev.incumbent.lab.simulation.election;

import dev.incumbent.core.machine.ApplyResult;
import dev.incumbent.core.node.HostAction;
import dev.incumbent.core.node.HostEvent;
import dev.incumbent.core.session.ClientAction;
import dev.incumbent.core.session.ClientEvent;
import dev.incumbent.election.ElectionEvent;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.Revocation;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.fencing.GrantId;
import dev.incumbent.lab.simulation.Mutation;
import dev.incumbent.lab.simulation.SimScenario;
import dev.incumbent.lab.simulation.SimWorld;
import dev.incumbent.lab.simulation.WorldListener;
import dev.incumbent.lab.simulation.client.SimClient;
import dev.incumbent.lab.simulation.client.SimLeadership;
import dev.incumbent.lab.simulation.cluster.SimNode;
import dev.incumbent.lab.simulation.election.ElectionTrace.Kind;
import dev.incumbent.lab.simulation.election.ElectionTrace.Reason;
import dev.incumbent.lab.simulation.runtime.MidpointRandom;
import dev.incumbent.lab.simulation.runtime.Scheduler;
import dev.incumbent.lab.simulation.runtime.SeededRandom;
import dev.incumbent.lab.simulation.runtime.SimMachine;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * The production client, session host, state machine and fence rule as a row of the election lab.
 * The simulator's own invariants stay on, and a violation is thrown.
 *
 * <p>As in the models, the application ignores the store's answers. If it stopped at its first
 * rejected write, an overlap would end much sooner here than in any other row.
 *
 * <p>The simulation replaces Raft with an abstract log, so these rows have no votes, and their
 * message counts omit replication. In the row without a fence, the writes bypass it.
 */
final class ProductionTestbed implements Testbed {
  private final SimWorld world;
  private final ElectionTrace trace;
  private final WriteHooks writes;
  private final Map<Long, Integer> holders = new HashMap<>();
  private final Map<Integer, SimLeadership> leading = new HashMap<>();
  private final long[] deadlineNanos = new long[CANDIDATES];
  private final Map<Integer, SimLeadership> writers = new HashMap<>();
  private final boolean fenced;
  private long lastWrite;

  /**
   * @param fenced false if the writes bypass the fence, and go to a store that accepts them all
   * @param withinRateBound false if the failure breaks the assumption about clock rates, which
   *     turns off the simulator's invariants that depend on it
   */
  ProductionTestbed(long seed, Revocation revocation, boolean fenced, boolean withinRateBound) {
    this.fenced = fenced;
    SimScenario.Shape shape =
        new SimScenario.Shape(
            CANDIDATES,
            CANDIDATES,
            /* elections= */ 1,
            SESSION_MILLIS,
            /* onSuspicionMask= */ revocation == Revocation.ON_SUSPICION ? -1 : 0,
            withinRateBound,
            /* healthChecked= */ false,
            /* preferred= */ false,
            /* lockDelayMillis= */ 0,
            ElectionTrace.END_MILLIS,
            Optional.empty(),
            /* keys= */ false,
            /* adminWorkload= */ false,
            /* logBackpressure= */ false,
            /* fences= */ 1,
            /* fencingActions= */ false,
            /* maxOutageMillis= */ 0);
    SimScenario scenario = new SimScenario(seed, shape, List.of());
    world = new SimWorld(scenario, Mutation.NONE, new Recorder(), false);
    world.faultFree = true;
    trace = new ElectionTrace(world.scheduler);
    writes = new WriteHooks(world.scheduler);
  }

  @Override
  public ElectionTrace trace() {
    return trace;
  }

  @Override
  public WriteHooks writes() {
    return writes;
  }

  @Override
  public void run() {
    world.start();
    while (world.scheduler.step(ElectionTrace.END_MILLIS * Scheduler.MILLI)) {
      world.checkInvariants();
      for (int candidate = 0; candidate < CANDIDATES; candidate++) {
        recordLeadership(candidate);
      }
    }
  }

  private void recordLeadership(int candidate) {
    SimClient client = world.processes.get(candidate).client();
    if (client == null || !client.machine().isRunning()) {
      return;
    }
    long nowNanos = client.machine().clock().nanos();
    SimLeadership previous = leading.get(candidate);
    if (previous != null && !previous.isLeading()) {
      leading.remove(candidate);
      // An ended leadership has no time left, whatever ended it, so use the last deadline seen.
      Reason reason = nowNanos < deadlineNanos[candidate] ? Reason.REVOKED : Reason.LEASE_EXPIRED;
      trace.add(Kind.STEPPED_DOWN, candidate, previous.token().value(), reason);
    }
    for (SimLeadership leadership : client.application().leaderships()) {
      if (leadership.isLeading()) {
        deadlineNanos[candidate] = nowNanos + leadership.remainingNanos();
        if (leading.put(candidate, leadership) == null) {
          trace.add(Kind.ELECTED, candidate, leadership.token().value());
        }
      }
    }
  }

  @Override
  public void crash(int candidate) {
    world.processes.get(candidate).crash(false);
  }

  @Override
  public SimMachine machine(int candidate) {
    return world.processes.get(candidate).machine();
  }

  @Override
  public void link(int site, int otherSite, boolean up) {
    for (SimMachine one : machinesAt(site)) {
      for (SimMachine other : machinesAt(otherSite)) {
        if (up) {
          world.network.heal(one, other);
          world.network.heal(other, one);
        } else {
          world.network.cut(one, other);
          world.network.cut(other, one);
        }
      }
    }
    world.coordinator.connectivityChanged();
  }

  private List<SimMachine> machinesAt(int site) {
    return site == SERVER_SITE
        ? List.of()
        : List.of(machine(site), world.coordinator.machines().get(site));
  }

  private final class Recorder implements WorldListener {
    /** Clocks are exact unless the failure changes them, as in the models. */
    @Override
    public SeededRandom random(long seed, String label) {
      return label.startsWith("clock ") ? new MidpointRandom(seed) : SeededRandom.of(seed, label);
    }

    @Override
    public void onEvent(SimClient client, ClientEvent event, List<ClientAction> actions) {
      for (ClientAction action : actions) {
        if (action instanceof ClientAction.Send) {
          trace.add(Kind.MESSAGE, candidate(client));
        } else if (action instanceof ClientAction.Promote promote) {
          holders.put(promote.grant().token().value(), candidate(client));
        }
      }
    }

    @Override
    public void onEvent(SimNode node, HostEvent event, List<HostAction> actions) {
      for (HostAction action : actions) {
        if (action instanceof HostAction.Send || action instanceof HostAction.SendPeer) {
          trace.add(Kind.MESSAGE, node.machine().number());
        }
      }
    }

    @Override
    public void onCommit(ApplyResult applied) {
      for (ElectionEvent event : applied.electionEvents()) {
        // The candidates are named c1 to c5.
        int candidate = Integer.parseInt(event.candidate().toString().substring(1)) - 1;
        switch (event.kind()) {
          case JOINED -> trace.add(Kind.CAMPAIGNED, candidate);
          case LEFT -> trace.add(Kind.WITHDREW, candidate);
          case ENDED ->
              trace.add(
                  Kind.REVOKED,
                  candidate,
                  event.token().orElseThrow().value(),
                  reason(event.reason().orElseThrow()));
          case GRANTED, PROMOTED, WITHDRAWN, UPDATED -> {}
        }
      }
    }

    private static Reason reason(EndReason reason) {
      return switch (reason) {
        case EXPIRED, LOST -> Reason.LEASE_EXPIRED;
        case SILENT, CRASHED -> Reason.SUSPECTED;
        default -> Reason.NONE;
      };
    }

    @Override
    public void onClaim(FencingToken token, boolean rejected) {
      if (fenced) {
        answered(rejected ? Kind.CLAIM_REJECTED : Kind.CLAIM_ACCEPTED, token, 0);
      }
    }

    @Override
    public void onWrite(FencingToken token, boolean rejected) {
      answered(rejected ? Kind.WRITE_REJECTED : Kind.WRITE_ACCEPTED, token, ++lastWrite);
    }

    @Override
    public void onValidityCheck(SimClient client, SimLeadership leadership) {
      writers.put(candidate(client), leadership);
      writes.checked(candidate(client));
    }

    @Override
    public Runnable interceptWrite(SimClient client, Runnable arrival) {
      SimLeadership writer = Objects.requireNonNull(writers.get(candidate(client)));
      return writes.sending(candidate(client), () -> writeWithoutReply(writer));
    }

    private void writeWithoutReply(SimLeadership writer) {
      if (fenced) {
        GrantId grant = writer.promote().grant().grant();
        long value = world.invariants.fences().nextValue();
        world.storage.write(writer.fences().getFirst(), writer.token(), grant, value);
      } else {
        onWrite(writer.token(), /* rejected= */ false);
      }
    }

    private void answered(Kind kind, FencingToken token, long write) {
      int holder = Objects.requireNonNull(holders.get(token.value()));
      trace.add(kind, holder, token.value(), 0, write);
    }

    /** The coordinator's machines are numbered first. */
    private int candidate(SimClient client) {
      return client.machine().number() - CANDIDATES;
    }
  }
}
