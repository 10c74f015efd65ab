package dev.incumbent.lab.simulation.check;

import dev.incumbent.election.ElectionEvent;
import dev.incumbent.election.EndReason;
import dev.incumbent.lab.simulation.SimWorld;
import dev.incumbent.lab.simulation.client.SimApplication;
import dev.incumbent.lab.simulation.client.SimProcess;
import dev.incumbent.lab.simulation.workload.AdminWorkload;
import java.util.List;

/**
 * Checks what must hold once all faults have healed: every election gets a leader (I11), and then
 * keeps it (I12).
 */
public final class LivenessCheck {
  private LivenessCheck() {}

  public static boolean everyElectionHasLeader(SimWorld world) {
    for (int i = 0; i < world.scenario.shape().elections(); i++) {
      String election = SimApplication.electionName(i).value();
      boolean led =
          world.processes.stream()
              .map(SimProcess::client)
              .anyMatch(client -> client != null && client.application().leads(election));
      if (!led) {
        return false;
      }
    }
    return true;
  }

  /** The coordinator's view of every election, for the message of a violation. */
  public static String describeElections(SimWorld world) {
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < world.scenario.shape().elections(); i++) {
      text.append(world.coordinator.election(SimApplication.electionName(i))).append("; ");
    }
    return text.toString();
  }

  /**
   * After the first {@code ends} ends, a leadership may have ended only by a handover, or by a
   * release that the workload asked for. A rollback can delay that release until long after the
   * heal.
   */
  public static void checkNoEndsSince(SimWorld world, int ends) {
    List<ElectionEvent> all = world.invariants.grants().ends();
    for (ElectionEvent end : all.subList(ends, all.size())) {
      EndReason reason = end.reason().orElseThrow();
      if (reason != EndReason.HANDED_OVER && !AdminWorkload.causes(end)) {
        throw new ViolationException("I12", "a leadership ended as " + reason + " without a cause");
      }
    }
  }
}
