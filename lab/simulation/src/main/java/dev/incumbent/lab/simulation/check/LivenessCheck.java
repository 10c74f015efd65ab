package dev.incumbent.lab.simulation.check;

import dev.incumbent.election.EndReason;
import dev.incumbent.lab.simulation.SimWorld;
import dev.incumbent.lab.simulation.client.SimApplication;
import dev.incumbent.lab.simulation.client.SimProcess;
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

  /** After the first {@code ends} ends, a leadership may have ended only by a handover. */
  public static void checkNoEndsSince(SimWorld world, int ends) {
    List<EndReason> all = world.invariants.grants().endReasons();
    checkOnlyHandovers(all.subList(ends, all.size()));
  }

  static void checkOnlyHandovers(List<EndReason> ends) {
    for (EndReason reason : ends) {
      if (reason != EndReason.HANDED_OVER) {
        throw new ViolationException("I12", "a leadership ended as " + reason + " without a cause");
      }
    }
  }
}
