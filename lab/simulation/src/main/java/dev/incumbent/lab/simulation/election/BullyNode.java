package dev.incumbent.lab.simulation.election;

import dev.incumbent.lab.simulation.election.ElectionTrace.Reason;

/**
 * Bully: the highest node that answers is the leader. There is no quorum, so each side of a
 * partition elects its own.
 *
 * <p>The algorithm has no token. This model adds an election counter that its messages carry, made
 * unique by the node's id.
 */
final class BullyNode extends ModelNode {
  private static final long ANSWER_MILLIS = 500;

  private record Election(long highestToken) {}

  private record Answer() {}

  /** The announcement of a leader, which is also its heartbeat. */
  private record Coordinator(long token) {}

  private long highestToken;
  private long token;
  private boolean awaitsAnswer;
  private long deadline;

  BullyNode(ModelTestbed testbed, int id) {
    super(testbed, id);
  }

  @Override
  void tick() {
    if (now() < deadline) {
      return;
    }
    if (leads()) {
      announce();
    } else if (awaitsAnswer) {
      win();
    } else {
      callElection();
    }
  }

  @Override
  void receive(int from, Object message) {
    if (message instanceof Election election) {
      highestToken = Math.max(highestToken, election.highestToken);
      recordRejection(from, 0, Reason.OUTRANKED);
      send(from, new Answer());
      bully();
    } else if (message instanceof Coordinator coordinator) {
      highestToken = Math.max(highestToken, coordinator.token);
      if (from < id) {
        recordRejection(from, 0, Reason.OUTRANKED);
        bully();
        return;
      }
      follow();
      if (coordinator.token < highestToken) {
        send(from, new Election(highestToken));
      }
    } else if (message instanceof Answer && awaitsAnswer) {
      follow();
    }
  }

  /** A lower node wants to lead, or does. */
  private void bully() {
    if (leads() && token < highestToken) {
      win();
    } else if (leads()) {
      announce();
    } else if (!awaitsAnswer) {
      callElection();
    }
  }

  private void callElection() {
    campaign(0);
    for (int higher = id + 1; higher < NODES; higher++) {
      send(higher, new Election(highestToken));
    }
    awaitsAnswer = true;
    deadline = now() + ANSWER_MILLIS;
  }

  private void follow() {
    stepDown(Reason.OUTRANKED);
    withdraw(Reason.OUTRANKED);
    awaitsAnswer = false;
    deadline = now() + TIMEOUT_MILLIS;
  }

  private void win() {
    awaitsAnswer = false;
    token = (highestToken / NODES + 1) * NODES + id;
    highestToken = token;
    lead(token);
    announce();
  }

  private void announce() {
    broadcast(new Coordinator(token));
    deadline = now() + HEARTBEAT_MILLIS;
  }
}
