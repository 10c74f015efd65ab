package dev.incumbent.lab.simulation.churn;

import dev.incumbent.core.protocol.ServerMessage;
import dev.incumbent.core.session.ClientAction;
import dev.incumbent.core.session.ClientEvent;
import dev.incumbent.error.FailureCode;
import dev.incumbent.lab.simulation.SimEnvironment;
import dev.incumbent.lab.simulation.SimWorld;
import dev.incumbent.lab.simulation.check.ViolationException;
import dev.incumbent.lab.simulation.client.SimClient;
import dev.incumbent.lab.simulation.client.SimProcess;
import dev.incumbent.lab.simulation.cluster.SimCluster;
import dev.incumbent.lab.simulation.fault.FaultInjector;
import dev.incumbent.lab.simulation.fault.SimFault;
import dev.incumbent.lab.simulation.runtime.Scheduler;
import dev.incumbent.lab.simulation.runtime.SeededRandom;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * For a while, one node is bootstrapped alone on an empty data directory, and so is a second
 * cluster at a member's address. A process that starts meanwhile adopts whichever cluster answers
 * first. Finally the operator restarts the node on its own directory, and the processes that
 * adopted it.
 *
 * <p>Checks S-11: a client of the stray cluster has no lease and is not promoted once a majority of
 * its addresses has answered for the real one. The fault ends before such an answer stops counting.
 */
final class StrayCluster {
  /** What one client has heard from the nodes. */
  private static final class Heard {
    private final TreeMap<Long, String> addressByConnection = new TreeMap<>();
    private final Set<String> realAddresses = new TreeSet<>();
    private boolean hasAdopted;
    private boolean isStray;
  }

  private final SimWorld world;
  private final Map<SimClient, Heard> clients = new HashMap<>();
  private long endNanos;

  StrayCluster(SimWorld world) {
    this.world = world;
  }

  /** Schedules the fault, in half of the seeds before any client has connected. */
  void schedule(FaultInjector injector) {
    SeededRandom random = world.random("stray cluster");
    long phaseMillis = world.scenario.shape().faultPhaseMillis();
    long atMillis = random.chance(50) ? 0 : random.nextLong(phaseMillis / 2);
    long millis = random.between(phaseMillis / 4, phaseMillis / 2);
    int node = random.index(world.scenario.shape().nodes());
    endNanos = (atMillis + millis) * Scheduler.MILLI;
    SimCluster cluster = (SimCluster) world.coordinator;
    world.scheduler.at(
        atMillis * Scheduler.MILLI,
        () -> {
          injector.inject(new SimFault(atMillis, SimFault.Kind.NODE_CRASH, node, 1, millis));
          cluster.startStrayNode(node);
        });
    world.scheduler.at(endNanos, cluster::stopStrayNode);
  }

  void onEvent(SimClient client, ClientEvent event, List<ClientAction> actions) {
    Heard heard = clients.computeIfAbsent(client, _ -> new Heard());
    if (event instanceof ClientEvent.Received received) {
      onMessage(client, heard, received);
    }
    boolean isOutvoted =
        heard.isStray && 2 * heard.realAddresses.size() > world.scenario.shape().nodes();
    for (ClientAction action : actions) {
      if (action instanceof ClientAction.Connect connect) {
        heard.addressByConnection.put(connect.connection(), connect.address());
      } else if (isOutvoted && action instanceof ClientAction.Promote promote) {
        throw new ViolationException("S-11", client + " starts " + promote.grant());
      }
    }
    if (isOutvoted) {
      // The actions of this step have not been performed yet.
      client.machine().after(0, () -> checkHasNoLease(client));
    }
  }

  private void onMessage(SimClient client, Heard heard, ClientEvent.Received received) {
    boolean isReal = false;
    if (received.message() instanceof ServerMessage.Welcome welcome) {
      isReal = welcome.cluster().equals(SimEnvironment.CLUSTER_ID);
      if (!heard.hasAdopted && !isReal) {
        heard.isStray = true;
        client.machine().at(endNanos, () -> restart(client));
      }
      heard.hasAdopted = true;
    } else if (received.message() instanceof ServerMessage.Refused refused) {
      // A real node rejects a client that insists on the stray cluster.
      isReal = heard.isStray && refused.failure().code() == FailureCode.REJECTED;
    }
    String address = heard.addressByConnection.get(received.connection());
    // The stray cluster lists its own address, where the real node therefore has no vote.
    if (isReal && address != null && !((SimCluster) world.coordinator).wasStray(address)) {
      heard.realAddresses.add(address);
    }
  }

  private static void checkHasNoLease(SimClient client) {
    if (client.application().leases().anyValid()) {
      throw new ViolationException("S-11", client + " keeps its lease in the stray cluster");
    }
  }

  private void restart(SimClient client) {
    SimProcess process = world.processes.get(client.application().number());
    process.crash(true);
    process.start();
  }
}
