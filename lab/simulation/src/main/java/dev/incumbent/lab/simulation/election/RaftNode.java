package dev.incumbent.lab.simulation.election;

import dev.incumbent.lab.simulation.election.ElectionTrace.Reason;
import java.util.BitSet;

/**
 * Raft's election: one vote per node and term, and randomized timeouts. The token is the term. A
 * leader steps down when it sees a higher term, or has not heard from a majority for a timeout.
 *
 * <p>The log is left out, so every node is up to date. There is no pre-vote.
 */
final class RaftNode extends ModelNode {
  private static final int NOBODY = -1;

  private enum Type {
    REQUEST_VOTE,
    VOTE,
    APPEND,
    REPLY
  }

  private record Message(Type type, long term) {}

  private final BitSet votes = new BitSet();
  private final QuorumContact contact = new QuorumContact();
  private long term;
  private int votedFor = NOBODY;
  private long deadline;

  RaftNode(ModelTestbed testbed, int id) {
    super(testbed, id);
  }

  @Override
  void tick() {
    if (leads() && contact.isLost(id, now())) {
      follow(Reason.LOST_QUORUM);
    } else if (leads() && now() >= deadline) {
      heartbeat();
    } else if (now() >= deadline) {
      follow(Reason.NO_MAJORITY);
      term++;
      votedFor = id;
      votes.set(id);
      campaign(term);
      recordVote(id, term);
      broadcast(new Message(Type.REQUEST_VOTE, term));
    }
  }

  @Override
  void receive(int from, Object received) {
    Message message = (Message) received;
    if (message.term > term) {
      term = message.term;
      votedFor = NOBODY;
      follow(Reason.HIGHER_TERM);
      recordTerm(term);
    }
    if (message.term < term) {
      recordRejection(from, message.term, Reason.HIGHER_TERM);
      send(from, new Message(Type.REPLY, term));
      return;
    }
    switch (message.type) {
      case REQUEST_VOTE -> vote(from);
      case VOTE -> count(from);
      case APPEND -> {
        follow(Reason.OTHER_LEADER);
        send(from, new Message(Type.REPLY, term));
      }
      case REPLY -> contact.heard(from, now());
    }
  }

  private void vote(int candidate) {
    if (votedFor == NOBODY) {
      votedFor = candidate;
      follow(Reason.NONE);
      recordVote(candidate, term);
      send(candidate, new Message(Type.VOTE, term));
    } else {
      recordRejection(candidate, term, Reason.ALREADY_VOTED);
    }
  }

  private void count(int voter) {
    votes.set(voter);
    if (votes.get(id) && votes.cardinality() == MAJORITY) {
      lead(term);
      contact.reset(now());
      heartbeat();
    }
  }

  private void follow(Reason reason) {
    stepDown(reason);
    withdraw(reason);
    votes.clear();
    deadline = now() + TIMEOUT_MILLIS + jitter();
  }

  private void heartbeat() {
    broadcast(new Message(Type.APPEND, term));
    deadline = now() + HEARTBEAT_MILLIS;
  }
}
