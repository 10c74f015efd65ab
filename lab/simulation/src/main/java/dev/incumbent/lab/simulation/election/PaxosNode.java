package dev.incumbent.lab.simulation.election;

import dev.incumbent.lab.simulation.election.ElectionTrace.Reason;
import java.util.BitSet;

/**
 * The leader of Multi-Paxos: a proposer leads once a majority has promised its ballot and then
 * accepted a proposal in it. Empty proposals serve as heartbeats. The token is the ballot.
 *
 * <p>A leader steps down only when it learns of a higher ballot. It has no lease.
 */
final class PaxosNode extends ModelNode {
  private record Prepare(long ballot) {}

  private record Promise(long ballot) {}

  private record Accept(long ballot) {}

  private record Accepted(long ballot) {}

  private record Rejected(long promised) {}

  private final BitSet promises = new BitSet();
  private final BitSet acceptances = new BitSet();
  private long promised;
  private long deadline;

  PaxosNode(ModelTestbed testbed, int id) {
    super(testbed, id);
  }

  @Override
  void tick() {
    if (now() < deadline) {
      return;
    }
    if (leads()) {
      broadcast(new Accept(promised));
      deadline = now() + HEARTBEAT_MILLIS;
      return;
    }
    // The id makes ballots unique, which also breaks ties between simultaneous proposers.
    promised = (promised / NODES + 1) * NODES + id;
    deadline = now() + TIMEOUT_MILLIS + jitter();
    campaign(promised);
    recordVote(id, promised);
    promises.clear();
    acceptances.clear();
    promises.set(id);
    acceptances.set(id);
    broadcast(new Prepare(promised));
  }

  @Override
  void receive(int from, Object message) {
    if (message instanceof Prepare prepare) {
      if (admit(from, prepare.ballot)) {
        recordVote(from, promised);
        send(from, new Promise(promised));
      }
    } else if (message instanceof Accept accept) {
      if (admit(from, accept.ballot)) {
        send(from, new Accepted(promised));
      }
    } else if (message instanceof Rejected rejected && rejected.promised > promised) {
      observe(rejected.promised);
    } else if (message instanceof Promise promise && promise.ballot == promised) {
      promises.set(from);
      if (promises.cardinality() == MAJORITY) {
        broadcast(new Accept(promised));
      }
    } else if (message instanceof Accepted accepted && accepted.ballot == promised) {
      acceptances.set(from);
      if (acceptances.cardinality() == MAJORITY && !leads()) {
        lead(promised);
        deadline = now() + HEARTBEAT_MILLIS;
      }
    }
  }

  /** Promises a ballot, or rejects it if a higher one has been promised. */
  private boolean admit(int proposer, long ballot) {
    if (ballot < promised) {
      recordRejection(proposer, ballot, Reason.HIGHER_TERM);
      send(proposer, new Rejected(promised));
      return false;
    }
    observe(ballot);
    return true;
  }

  private void observe(long ballot) {
    if (ballot > promised) {
      recordTerm(ballot);
    }
    promised = ballot;
    stepDown(Reason.HIGHER_TERM);
    withdraw(Reason.HIGHER_TERM);
    deadline = now() + TIMEOUT_MILLIS + jitter();
  }
}
