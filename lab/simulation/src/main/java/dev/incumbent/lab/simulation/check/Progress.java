package dev.incumbent.lab.simulation.check;

import dev.incumbent.election.EndReason;
import dev.incumbent.lab.simulation.SimWorld;
import dev.incumbent.lab.simulation.client.SimReplica;
import dev.incumbent.lab.simulation.client.SimStanding;
import java.util.List;

/** What must come to pass once nothing goes wrong any more: I11, and I12 after that. */
public final class Progress {
  private Progress() {}

  public static boolean everyElectionIsLed(SimWorld world) {
    for (int i = 0; i < world.scenario.shape().elections(); i++) {
      String election = SimStanding.election(i).value();
      boolean led =
          world.processes.stream()
              .map(SimReplica::client)
              .anyMatch(client -> client != null && client.standing().leads(election));
      if (!led) {
        return false;
      }
    }
    return true;
  }

  /** What the coordinator knows, for people. */
  public static String state(SimWorld world) {
    StringBuilder text = new StringBuilder();
    for (int i = 0; i < world.scenario.shape().elections(); i++) {
      text.append(world.coordinator.election(SimStanding.election(i))).append("; ");
    }
    return text.toString();
  }

  /** No leadership has ended since there were so many ends, but for one that was handed over. */
  public static void unchanged(SimWorld world, int ends) {
    List<EndReason> all = world.judge.grants().ends();
    unchanged(all.subList(ends, all.size()));
  }

  static void unchanged(List<EndReason> ends) {
    for (EndReason reason : ends) {
      if (reason != EndReason.HANDED_OVER) {
        throw new ViolationException("I12", "a leadership ended as " + reason + " without a cause");
      }
    }
  }
}
