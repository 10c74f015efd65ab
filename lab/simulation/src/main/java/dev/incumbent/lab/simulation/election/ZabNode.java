package dev.incumbent.lab.simulation.election;

import dev.incumbent.lab.simulation.election.ElectionTrace.Reason;
import java.util.BitSet;
import java.util.HashMap;
import java.util.Map;

/**
 * ZAB as ZooKeeper runs it. In fast leader election, each node adopts the best vote that it hears
 * of. The winner then has a majority acknowledge a new epoch, which is the token. A leader steps
 * down when it has not heard from a majority for a timeout.
 *
 * <p>Transactions are left out, so votes are ordered by epoch and id alone. A node joins an
 * established leader on its next ping.
 */
final class ZabNode extends ModelNode {
  private static final long FINALIZE_MILLIS = 200;

  private record Vote(long round, long epoch, int leader) {
    boolean beats(Vote other) {
      return epoch != other.epoch ? epoch > other.epoch : leader > other.leader;
    }
  }

  private record FollowerInfo(long acceptedEpoch) {}

  private record NewEpoch(long epoch) {}

  private record AckEpoch(long epoch) {}

  private record Ping(long epoch) {}

  private record Pong() {}

  private final Map<Integer, Vote> votes = new HashMap<>();
  private final BitSet followers = new BitSet();
  private final BitSet acks = new BitSet();
  private final QuorumContact contact = new QuorumContact();
  private Vote vote = new Vote(0, 0, 0);
  private boolean looking;
  private long acceptedEpoch;
  private long highestFollowerEpoch;
  private long deadline;

  ZabNode(ModelTestbed testbed, int id) {
    super(testbed, id);
  }

  @Override
  void tick() {
    if (leads() && contact.isLost(id, now())) {
      stepDown(Reason.LOST_QUORUM);
      look(vote.round + 1);
    } else if (now() < deadline) {
      return;
    } else if (leads()) {
      broadcast(new Ping(acceptedEpoch));
      deadline = now() + HEARTBEAT_MILLIS;
    } else if (!looking) {
      look(vote.round + 1);
    } else if (hasMajority()) {
      follow(vote.leader, acceptedEpoch);
      send(vote.leader, new FollowerInfo(acceptedEpoch));
    } else {
      cast(vote);
    }
  }

  @Override
  void receive(int from, Object message) {
    if (message instanceof Vote other && looking) {
      consider(from, other);
    } else if (message instanceof Vote) {
      recordRejection(from, 0, Reason.OTHER_LEADER);
    } else if (message instanceof FollowerInfo info) {
      followers.set(from);
      highestFollowerEpoch = Math.max(highestFollowerEpoch, info.acceptedEpoch);
      if (followers.get(id) && followers.cardinality() >= MAJORITY && acks.isEmpty()) {
        acceptedEpoch = Math.max(acceptedEpoch, highestFollowerEpoch) + 1;
        acks.set(id);
        broadcast(new NewEpoch(acceptedEpoch));
      }
    } else if (message instanceof NewEpoch proposal && proposal.epoch > acceptedEpoch) {
      follow(from, proposal.epoch);
      send(from, new AckEpoch(acceptedEpoch));
    } else if (message instanceof AckEpoch ack && ack.epoch == acceptedEpoch && acks.get(id)) {
      acks.set(from);
      if (acks.cardinality() == MAJORITY) {
        lead(acceptedEpoch);
        contact.reset(now());
        deadline = now();
      }
    } else if (message instanceof Ping ping && ping.epoch >= acceptedEpoch) {
      follow(from, ping.epoch);
      send(from, new Pong());
    } else if (message instanceof Ping ping) {
      recordRejection(from, ping.epoch, Reason.HIGHER_TERM);
    } else if (message instanceof Pong) {
      contact.heard(from, now());
    }
  }

  private void look(long round) {
    if (!campaigns()) {
      campaign(0);
    }
    recordVote(id, 0);
    looking = true;
    votes.clear();
    followers.clear();
    acks.clear();
    cast(new Vote(round, acceptedEpoch, id));
  }

  private void consider(int from, Vote other) {
    if (other.round > vote.round) {
      look(other.round);
    }
    if (other.round < vote.round || vote.beats(other)) {
      recordRejection(from, 0, Reason.OUTRANKED);
      send(from, vote);
    } else if (other.beats(vote)) {
      withdraw(Reason.OUTRANKED);
      recordVote(other.leader, 0);
      cast(other);
    }
    votes.put(from, other);
    if (hasMajority()) {
      deadline = Math.min(deadline, now() + FINALIZE_MILLIS);
    }
  }

  private void cast(Vote newVote) {
    vote = newVote;
    votes.put(id, vote);
    broadcast(vote);
    deadline = now() + HEARTBEAT_MILLIS;
  }

  private boolean hasMajority() {
    return votes.values().stream().filter(vote::equals).count() >= MAJORITY;
  }

  private void follow(int leader, long epoch) {
    stepDown(Reason.HIGHER_TERM);
    if (leader != id) {
      withdraw(Reason.OTHER_LEADER);
    }
    if (epoch > acceptedEpoch) {
      acceptedEpoch = epoch;
      recordTerm(epoch);
    }
    looking = false;
    deadline = now() + TIMEOUT_MILLIS;
  }
}
