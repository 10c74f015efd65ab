package dev.incumbent.lab.simulation.election;

import dev.incumbent.election.Revocation;
import java.util.Optional;

/** What elects the leader in a row of the lab. */
public enum Algorithm {
  BULLY(
      "Bully",
      "The highest node that answers leads. There is no quorum or lease, so a leader that"
          + " is cut off keeps leading. Bully has no token; the model adds an election counter"
          + " that its messages carry."),
  LEASE(
      "Plain lease",
      "One server grants a lease, and the holder stops a safety margin before it expires."
          + " That server never fails here. The token is the number of the grant."),
  REDLOCK(
      "Redlock",
      "A client leads while three of five Redis servers hold its random value. That value"
          + " does not grow, so the fenced store keeps the value that was claimed last and"
          + " compares for equality. This stops a late write, but not a late claim. Each node has a"
          + " Redis server beside it, which outlives the node and casts its votes."),
  PAXOS(
      "Paxos",
      "A proposer leads once a majority has promised and accepted its ballot. The model"
          + " has no leader lease, which real systems often add, so a leader that is cut off"
          + " keeps leading until it learns of a higher ballot. The token is the ballot."),
  ZAB(
      "ZAB",
      "Votes converge on the best node, and a majority acknowledges its epoch. A leader"
          + " steps down after 6 s without a majority; this is not a lease, and has no safety"
          + " margin. The token is the epoch."),
  RAFT(
      "Raft",
      "Each node votes once per term, after a randomized timeout. A leader steps down"
          + " after 6 s without a majority (check-quorum); this is not a lease, and has no"
          + " safety margin. The model has no pre-vote, so a node that returns with a higher"
          + " term forces an election. The token is the term."),
  INCUMBENT(
      "Incumbent",
      "The production client, session host, state machine and fence rule, with"
          + " AFTER_LEASE. The simulator replaces Raft with an abstract log that fails over in"
          + " 150 to 450 ms. The message count omits that log, and is not comparable with the"
          + " models."),
  INCUMBENT_ON_SUSPICION(
      "Incumbent, on suspicion",
      "The same code with ON_SUSPICION, which requires a fence. It fails over sooner"
          + " because it sends a heartbeat every 100 ms and does not wait for the 6 s lease. In"
          + " return, a leader that is cut off overlaps with its successor. If the coordinator's"
          + " own leader is cut off with it, the successor waits for the lease.");

  private final String title;
  private final String description;

  Algorithm(String title, String description) {
    this.title = title;
    this.description = description;
  }

  public String title() {
    return title;
  }

  public String description() {
    return description;
  }

  /** What the algorithm calls the number of a leadership. */
  String termName() {
    return switch (this) {
      case RAFT -> "term";
      case PAXOS -> "ballot";
      case ZAB -> "epoch";
      case BULLY, LEASE, REDLOCK, INCUMBENT, INCUMBENT_ON_SUSPICION -> "token";
    };
  }

  /** Whether the row runs production code rather than a model. */
  public boolean isProduction() {
    return this == INCUMBENT || this == INCUMBENT_ON_SUSPICION;
  }

  /** Whether the lab also has a row without a fence. {@code ON_SUSPICION} requires one. */
  public boolean runsUnfenced() {
    return this != INCUMBENT_ON_SUSPICION;
  }

  /** Why the lab does not play a failure against this algorithm, or empty if it does. */
  public Optional<String> whyNot(FailureMode failure) {
    if (failure != FailureMode.SPLIT_VOTE) {
      return Optional.empty();
    }
    return switch (this) {
      case BULLY -> Optional.of("Does not apply. There is no vote: the highest id wins.");
      case LEASE -> Optional.of("Does not apply. There is no vote: one server decides.");
      case ZAB -> Optional.of("Does not apply. Its votes converge without randomization.");
      case INCUMBENT, INCUMBENT_ON_SUSPICION ->
          Optional.of("Not simulated. Its Raft cluster also relies on random timeouts.");
      case REDLOCK, PAXOS, RAFT -> Optional.empty();
    };
  }

  Testbed testbed(long seed, boolean fenced, FailureMode failure) {
    if (!isProduction()) {
      return model(seed, fenced, failure != FailureMode.SPLIT_VOTE);
    }
    Revocation revocation = this == INCUMBENT ? Revocation.AFTER_LEASE : Revocation.ON_SUSPICION;
    return new ProductionTestbed(
        seed, revocation, fenced, failure != FailureMode.SLOW_CLOCK_OUTSIDE);
  }

  ModelTestbed model(long seed, boolean fenced, boolean randomTimeouts) {
    ModelStore.Check check = this == REDLOCK ? ModelStore.Check.EQUALITY : ModelStore.Check.ORDER;
    ModelTestbed model =
        new ModelTestbed(seed, fenced ? check : ModelStore.Check.NONE, randomTimeouts);
    return switch (this) {
      case BULLY -> model.addPerSite(BullyNode::new);
      case LEASE ->
          model.addPerSite(LeaseNode::new).add(Testbed.SERVER_SITE, LeaseNode.Server::new);
      case REDLOCK -> model.addPerSite(RedlockNode::new).addPerSite(RedlockNode.Server::new);
      case PAXOS -> model.addPerSite(PaxosNode::new);
      case ZAB -> model.addPerSite(ZabNode::new);
      case RAFT -> model.addPerSite(RaftNode::new);
      case INCUMBENT, INCUMBENT_ON_SUSPICION ->
          throw new IllegalArgumentException(this + " is not a model");
    };
  }
}
