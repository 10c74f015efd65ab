package dev.incumbent.lab.simulation.cluster;

import dev.incumbent.core.machine.ApplyResult;
import dev.incumbent.core.machine.CoordinatorState;
import dev.incumbent.core.machine.StateConfig;
import dev.incumbent.core.node.HostEvent;
import dev.incumbent.core.protocol.LogEntry;
import dev.incumbent.lab.simulation.Exercised;
import dev.incumbent.lab.simulation.SimEnvironment;
import dev.incumbent.lab.simulation.check.InvariantChecks;
import dev.incumbent.lab.simulation.check.LeaseCheck;
import dev.incumbent.lab.simulation.client.SimProcess;
import dev.incumbent.lab.simulation.runtime.Scheduler;
import dev.incumbent.lab.simulation.runtime.SeededRandom;
import dev.incumbent.lab.simulation.runtime.SimMachine;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A model of Raft as the nodes observe it: one shared log, and leaders that are elected and
 * deposed, possibly without knowing it.
 *
 * <ul>
 *   <li>A leader has a quorum while it is running and connected, in both directions, to a majority
 *       of running nodes.
 *   <li>An entry is committed if its leader has a quorum one round trip after it was submitted.
 *   <li>A new leader is elected one election timeout after the last one lost its quorum. Its log is
 *       at least as long as those of a majority, and so has every committed entry. Any prefix of
 *       the uncommitted entries may survive.
 *   <li>A deposed leader learns of that from its successor, or steps down by itself later. Until
 *       then it accepts entries, which are lost.
 * </ul>
 */
final class RaftGroup {
  private static final long MIN_TIMEOUT_NANOS = 150 * Scheduler.MILLI;
  private static final long MAX_TIMEOUT_NANOS = 450 * Scheduler.MILLI;

  /**
   * An uncommitted entry. {@code entry} is empty for the no-op with which a leader starts its term.
   */
  private static final class PendingEntry {
    private final long term;
    private final Optional<LogEntry> entry;
    private boolean replicated;

    PendingEntry(long term, Optional<LogEntry> entry) {
      this.term = term;
      this.entry = entry;
    }
  }

  private final SimEnvironment environment;
  private final List<SimProcess> processes;
  private final String clusterId;
  private final InvariantChecks invariants;
  private final SeededRandom random;
  private final List<RaftMember> members = new ArrayList<>();
  private final RaftLog log;
  private final RaftNotifier notifier;
  private final LogBackpressure backpressure;
  private ArrayDeque<PendingEntry> pending = new ArrayDeque<>();
  private @Nullable RaftMember leader;
  private long term;
  private boolean electionScheduled;

  /**
   * @param invariants the checks of this cluster's log and terms
   */
  RaftGroup(
      SimEnvironment environment,
      List<SimProcess> processes,
      SimNode.Listener listener,
      String clusterId,
      InvariantChecks invariants,
      List<SimMachine> machines) {
    this.environment = environment;
    this.processes = processes;
    this.clusterId = clusterId;
    this.invariants = invariants;
    random = environment.random("raft");
    Duration maxTtl = Duration.ofMillis(environment.scenario.shape().maxTtlMillis());
    log = new RaftLog(StateConfig.defaults().withMaxTtl(maxTtl));
    for (SimMachine machine : machines) {
      members.add(new RaftMember(new SimNode(environment, this, machine, listener)));
    }
    notifier = new RaftNotifier(environment, this, random);
    backpressure = new LogBackpressure(environment);
  }

  String clusterId() {
    return clusterId;
  }

  InvariantChecks invariants() {
    return invariants;
  }

  List<RaftMember> members() {
    return members;
  }

  RaftLog log() {
    return log;
  }

  long term() {
    return term;
  }

  @Nullable RaftMember leader() {
    return leader;
  }

  Optional<SimNode> find(String address) {
    return members.stream()
        .map(RaftMember::node)
        .filter(it -> it.address().equals(address))
        .findAny();
  }

  void startAll() {
    members.forEach(this::start);
    connectivityChanged();
  }

  /** Starts a node. Its applied state starts from the last snapshot on its disk. */
  void start(RaftMember member) {
    member.clearVolatileState();
    member.node().start(log.initial());
    long snapshot = random.chance(50) ? random.between(0, member.syncedLength) : 0;
    if (snapshot > 0) {
      notifier.installSnapshot(member, snapshot);
    }
    connectivityChanged();
  }

  void crash(RaftMember member, boolean peersNotice) {
    member.node().crash(peersNotice);
    member.clearVolatileState();
    connectivityChanged();
  }

  /** Submits an entry. A stalled log appends it later, in whichever term the node leads by then. */
  void submit(SimNode node, LogEntry entry) {
    RaftMember member = member(node);
    long stallNanos = member.stalledUntilNanos - environment.scheduler.now();
    if (stallNanos > 0) {
      member.machine().after(stallNanos, () -> append(member, entry));
    } else {
      append(member, entry);
    }
  }

  private void append(RaftMember member, LogEntry entry) {
    if (member.leaderTerm == 0 || backpressure.rejects(member, entry)) {
      fail(member, entry, true);
    } else if (member == leader && member.leaderTerm == term) {
      member.unanswered.add(entry);
      replicate(new PendingEntry(term, Optional.of(entry)));
    } else {
      member.unanswered.add(entry);
      environment.tally.count(Exercised.LOST_ENTRY);
    }
  }

  private void replicate(PendingEntry added) {
    pending.add(added);
    environment.scheduler.after(
        random.between(Scheduler.MILLI, 6 * Scheduler.MILLI),
        () -> {
          added.replicated = true;
          commitReplicated();
        });
  }

  private void fail(RaftMember member, LogEntry entry, boolean definitelyNotCommitted) {
    HostEvent failed =
        new HostEvent.SubmitFailed(entry.randomHigh(), entry.randomLow(), definitelyNotCommitted);
    member.machine().after(0, () -> member.node().deliver(failed));
  }

  private RaftMember member(SimNode node) {
    return members.stream().filter(it -> it.node() == node).findAny().orElseThrow();
  }

  /** Commits the pending entries that are replicated, in order, while the leader has a quorum. */
  private void commitReplicated() {
    RaftMember current = leader;
    while (current != null && hasQuorum(current) && !pending.isEmpty()) {
      if (!pending.element().replicated || !canCommitInTerm(current)) {
        return;
      }
      commit(current, pending.remove());
    }
  }

  /** An entry from an earlier term is committed only with the new leader's first entry. */
  private boolean canCommitInTerm(RaftMember current) {
    return pending.element().term == current.leaderTerm
        || pending.stream().anyMatch(it -> it.replicated && it.term == term);
  }

  private void commit(RaftMember current, PendingEntry committed) {
    if (committed.entry.isPresent()) {
      LogEntry entry =
          environment.mutation.logEntry(committed.term, committed.entry.get(), log.state());
      ApplyResult applied = log.append(committed.term, entry);
      current.unanswered.remove(entry);
      invariants.onCommit(applied, log.state());
      if (environment.scenario.shape().withinRateBound()) {
        LeaseCheck.checkExpiries(processes, applied, log.state());
      }
      environment.listener.onCommit(applied);
    } else {
      log.appendNoOp();
    }
    for (RaftMember member : members) {
      if (member == current || (member.machine().isRunning() && areConnected(member, current))) {
        member.syncedLength = log.length();
        notifier.catchUp(member, member == current);
      }
    }
    if (committed.entry.isEmpty() && committed.term == term) {
      notifier.onNoOpCommitted(current, term);
    }
  }

  boolean hasQuorum(RaftMember member) {
    return member.machine().isRunning()
        && members.stream().filter(it -> isAvailableTo(it, member)).count() * 2 > members.size();
  }

  private boolean isAvailableTo(RaftMember other, RaftMember member) {
    return other == member || (other.machine().isRunning() && areConnected(other, member));
  }

  boolean areConnected(RaftMember a, RaftMember b) {
    return environment.network.areConnected(a.machine(), b.machine());
  }

  /** Lets reachable followers catch up, or schedules an election if no leader has a quorum. */
  void connectivityChanged() {
    RaftMember current = leader;
    if (current != null && current.leaderTerm == term && hasQuorum(current)) {
      for (RaftMember member : members) {
        if (member != current && member.machine().isRunning() && areConnected(member, current)) {
          member.syncedLength = log.length();
          notifier.catchUp(member, false);
        }
      }
      commitReplicated();
    } else if (!electionScheduled) {
      electionScheduled = true;
      environment.scheduler.after(
          random.between(MIN_TIMEOUT_NANOS, MAX_TIMEOUT_NANOS), this::onElectionTimeout);
    }
    notifier.notifyMembers();
  }

  private void onElectionTimeout() {
    electionScheduled = false;
    RaftMember current = leader;
    if (current == null || current.leaderTerm != term || !hasQuorum(current)) {
      elect();
    }
    connectivityChanged();
  }

  /** Forces an election although the leader is healthy, as a spurious timeout does. */
  void failOver() {
    elect();
    connectivityChanged();
  }

  /** Re-elects the leader in a new term if it is eligible. New entries no longer stall. */
  void reelect(RaftMember current) {
    if (hasQuorum(current) && current.syncedLength >= log.length()) {
      current.stalledUntilNanos = 0;
      startTerm(current, current);
      connectivityChanged();
    }
  }

  private void elect() {
    List<RaftMember> electable = members.stream().filter(this::isElectable).toList();
    RaftMember previous = leader;
    if (electable.isEmpty()) {
      notifier.onFailedElection();
      if (previous != null && random.chance(30)) {
        notifier.depose(previous, term);
      }
      return;
    }
    RaftMember elected = electable.get(random.index(electable.size()));
    if (elected.syncedLength < log.length()) {
      log.truncateAfter(elected.syncedLength);
      members.forEach(it -> it.syncedLength = Math.min(it.syncedLength, log.length()));
    }
    startTerm(previous, elected);
  }

  /**
   * Whether a majority would vote for it. A node votes only for a log that is at least as long as
   * its own.
   */
  private boolean isElectable(RaftMember member) {
    long votes =
        members.stream()
            .filter(it -> it.syncedLength <= member.syncedLength && isAvailableTo(it, member))
            .count();
    return hasQuorum(member) && votes * 2 > members.size();
  }

  private void startTerm(@Nullable RaftMember previous, RaftMember elected) {
    term += random.between(1, 2);
    if (previous != null && previous.leaderTerm > 0) {
      environment.tally.count(Exercised.FAILOVER);
      notifier.depose(previous, previous.leaderTerm);
    }
    truncatePending(previous == elected);
    leader = elected;
    notifier.onElected(elected, term);
    pending.forEach(it -> it.replicated = true);
    replicate(new PendingEntry(term, Optional.empty()));
  }

  private void truncatePending(boolean keepAll) {
    int kept = keepAll ? pending.size() : (int) random.between(0, pending.size());
    while (pending.size() > kept) {
      if (pending.removeLast().entry.isPresent()) {
        environment.tally.count(Exercised.LOST_ENTRY);
      }
    }
  }

  /** Replaces all nodes, which are lost permanently, by new ones that start from a backup. */
  void restore(CoordinatorState backup) {
    pending = new ArrayDeque<>();
    leader = null;
    term = 0;
    log.restore(backup, environment.scheduler.now() / Scheduler.MILLI);
    for (RaftMember member : members) {
      member.syncedLength = 0;
    }
  }

  void failUnanswered(RaftMember member) {
    List<LogEntry> failed = List.copyOf(member.unanswered);
    member.unanswered.clear();
    failed.forEach(entry -> fail(member, entry, false));
  }
}
