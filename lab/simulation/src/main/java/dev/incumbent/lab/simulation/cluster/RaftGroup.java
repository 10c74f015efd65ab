package dev.incumbent.lab.simulation.cluster;

import dev.incumbent.core.machine.ApplyResult;
import dev.incumbent.core.machine.CoordinatorState;
import dev.incumbent.core.machine.StateConfig;
import dev.incumbent.core.node.HostEvent;
import dev.incumbent.core.protocol.LogEntry;
import dev.incumbent.lab.simulation.Exercised;
import dev.incumbent.lab.simulation.SimWorld;
import dev.incumbent.lab.simulation.runtime.Agenda;
import dev.incumbent.lab.simulation.runtime.Draw;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Raft as the nodes see it: one log, and leaders that come, go, and are deposed without knowing.
 *
 * <pre>
 * a leader is effective      while it runs and a majority that runs reaches it, both ways
 * an entry is committed      when its leader is effective a round trip after it was submitted
 * a leader is elected        an election timeout after the last one stopped being effective: one whose
 *                            disk has all that a majority's disks have, and so all that is committed;
 *                            any prefix of what was under way survives
 * a deposed leader           learns it from the new one, or gives up by itself later; until then it
 *                            takes entries, which are lost
 * </pre>
 */
final class RaftGroup {
  private static final long MIN_TIMEOUT_NANOS = 150 * Agenda.MILLI;
  private static final long MAX_TIMEOUT_NANOS = 450 * Agenda.MILLI;

  /** An entry under way; the leader's own first one has none. */
  private static final class Pending {
    private final long term;
    private final Optional<LogEntry> entry;
    private boolean replicated;

    Pending(long term, Optional<LogEntry> entry) {
      this.term = term;
      this.entry = entry;
    }
  }

  private final SimWorld world;
  private final Draw draw;
  private final List<SimMember> members = new ArrayList<>();
  private final RaftLog log;
  private final RaftNews news;
  private final LogRefusals refusals;
  private ArrayDeque<Pending> pending = new ArrayDeque<>();
  private @Nullable SimMember leader;
  private long term;
  private boolean electionPlanned;

  RaftGroup(SimWorld world) {
    this.world = world;
    draw = world.draw("raft");
    Duration maxTtl = Duration.ofMillis(world.scenario.shape().maxTtlMillis());
    log = new RaftLog(StateConfig.defaults().withMaxTtl(maxTtl));
    for (int i = 0; i < world.scenario.shape().nodes(); i++) {
      members.add(new SimMember(new SimNode(world, this, world.machine(i, "n" + (i + 1)))));
    }
    news = new RaftNews(world, this, draw);
    refusals = new LogRefusals(world);
  }

  List<SimMember> members() {
    return members;
  }

  RaftLog log() {
    return log;
  }

  long term() {
    return term;
  }

  @Nullable SimMember leader() {
    return leader;
  }

  Optional<SimNode> find(String address) {
    return members.stream()
        .map(SimMember::node)
        .filter(it -> it.address().equals(address))
        .findAny();
  }

  void begin() {
    members.forEach(this::start);
    reconsider();
  }

  /** A node starts: what it has applied begins at the last snapshot on its disk. */
  void start(SimMember member) {
    member.crashed();
    member.node().start(log.initial());
    long snapshot = draw.chance(50) ? draw.between(0, member.match) : 0;
    if (snapshot > 0) {
      news.install(member, snapshot);
    }
    reconsider();
  }

  void crash(SimMember member, boolean seen) {
    member.node().crash(seen);
    member.crashed();
    reconsider();
  }

  /** What a stalled log was given enters it later, in whatever term the node leads by then. */
  void submit(SimNode node, LogEntry entry) {
    SimMember member = member(node);
    long wait = member.stalledUntilNanos - world.agenda.now();
    if (wait > 0) {
      member.machine().after(wait, () -> enter(member, entry));
    } else {
      enter(member, entry);
    }
  }

  private void enter(SimMember member, LogEntry entry) {
    if (member.leadsTerm == 0 || refusals.refuses(member, entry)) {
      fail(member, entry, true);
    } else if (member == leader && member.leadsTerm == term) {
      member.unanswered.add(entry);
      add(new Pending(term, Optional.of(entry)));
    } else {
      member.unanswered.add(entry);
      world.tally.count(Exercised.LOST_ENTRY);
    }
  }

  private void add(Pending added) {
    pending.add(added);
    world.agenda.after(
        draw.between(Agenda.MILLI, 6 * Agenda.MILLI),
        () -> {
          added.replicated = true;
          pump();
        });
  }

  private void fail(SimMember member, LogEntry entry, boolean surelyNot) {
    HostEvent failed = new HostEvent.SubmitFailed(entry.randomHigh(), entry.randomLow(), surelyNot);
    member.machine().after(0, () -> member.node().tell(failed));
  }

  private SimMember member(SimNode node) {
    return members.stream().filter(it -> it.node() == node).findAny().orElseThrow();
  }

  /** Commits what can be. */
  private void pump() {
    SimMember leads = leader;
    while (leads != null && isEffective(leads) && !pending.isEmpty()) {
      if (!pending.element().replicated || !ownIsReplicated(leads)) {
        return;
      }
      commit(leads, pending.remove());
    }
  }

  /** What an older leader has left is committed with the new one's first entry, not before. */
  private boolean ownIsReplicated(SimMember leads) {
    return pending.element().term == leads.leadsTerm
        || pending.stream().anyMatch(it -> it.replicated && it.term == term);
  }

  private void commit(SimMember leads, Pending committed) {
    if (committed.entry.isPresent()) {
      LogEntry entry = world.tampering.entering(committed.term, committed.entry.get(), log.state());
      ApplyResult applied = log.append(committed.term, entry);
      leads.unanswered.remove(entry);
      world.judge.applied(world, applied, log.state());
      world.director.committed(applied);
    } else {
      log.appendOwn();
    }
    for (SimMember member : members) {
      if (member == leads || (member.machine().runs() && reach(member, leads))) {
        member.match = log.length();
        news.catchUp(member, member == leads);
      }
    }
    if (committed.entry.isEmpty() && committed.term == term) {
      news.ready(leads, term);
    }
  }

  boolean isEffective(SimMember member) {
    return member.machine().runs()
        && members.stream().filter(it -> reaches(it, member)).count() * 2 > members.size();
  }

  private boolean reaches(SimMember other, SimMember member) {
    return other == member || (other.machine().runs() && reach(other, member));
  }

  boolean reach(SimMember a, SimMember b) {
    return world.network.connects(a.machine(), b.machine());
  }

  /** Something about machines or the network has changed. */
  void reconsider() {
    SimMember leads = leader;
    if (leads != null && leads.leadsTerm == term && isEffective(leads)) {
      for (SimMember member : members) {
        if (member != leads && member.machine().runs() && reach(member, leads)) {
          member.match = log.length();
          news.catchUp(member, false);
        }
      }
      pump();
    } else if (!electionPlanned) {
      electionPlanned = true;
      world.agenda.after(draw.between(MIN_TIMEOUT_NANOS, MAX_TIMEOUT_NANOS), this::timedOut);
    }
    news.spread();
  }

  private void timedOut() {
    electionPlanned = false;
    SimMember leads = leader;
    if (leads == null || leads.leadsTerm != term || !isEffective(leads)) {
      elect();
    }
    reconsider();
  }

  /** Another one leads though nothing is wrong with the last: a hiccup. */
  void failOver() {
    elect();
    reconsider();
  }

  /** The one that leads is elected again, if it can be; its stall is over for what comes now. */
  void electAnew(SimMember leads) {
    if (isEffective(leads) && leads.match >= log.length()) {
      leads.stalledUntilNanos = 0;
      take(leads, leads);
      reconsider();
    }
  }

  private void elect() {
    List<SimMember> able = members.stream().filter(this::isElectable).toList();
    SimMember old = leader;
    if (able.isEmpty()) {
      news.contactLost();
      if (old != null && draw.chance(30)) {
        news.depose(old, term);
      }
      return;
    }
    SimMember elected = able.get(draw.index(able.size()));
    if (elected.match < log.length()) {
      log.forgetAfter(elected.match);
      members.forEach(it -> it.match = Math.min(it.match, log.length()));
    }
    take(old, elected);
  }

  /** Whether a majority votes for it: those whose disks have nothing that it lacks. */
  private boolean isElectable(SimMember member) {
    long votes =
        members.stream().filter(it -> it.match <= member.match && reaches(it, member)).count();
    return isEffective(member) && votes * 2 > members.size();
  }

  private void take(@Nullable SimMember old, SimMember elected) {
    term += draw.between(1, 2);
    if (old != null && old.leadsTerm > 0) {
      world.tally.count(Exercised.FAILOVER);
      news.depose(old, old.leadsTerm);
    }
    keepPrefix(old == elected);
    leader = elected;
    news.elected(elected, term);
    pending.forEach(it -> it.replicated = true);
    add(new Pending(term, Optional.empty()));
  }

  private void keepPrefix(boolean all) {
    int kept = all ? pending.size() : (int) draw.between(0, pending.size());
    while (pending.size() > kept) {
      if (pending.removeLast().entry.isPresent()) {
        world.tally.count(Exercised.LOST_ENTRY);
      }
    }
  }

  /** Every node is gone for good; new ones go on from a copy of an earlier state. */
  void restore(CoordinatorState copy) {
    pending = new ArrayDeque<>();
    leader = null;
    term = 0;
    log.restore(copy, world.agenda.now() / Agenda.MILLI);
    for (SimMember member : members) {
      member.match = 0;
    }
  }

  void failUnanswered(SimMember member) {
    List<LogEntry> failed = List.copyOf(member.unanswered);
    member.unanswered.clear();
    failed.forEach(entry -> fail(member, entry, false));
  }
}
