package dev.incumbent.cluster.members;

import dev.incumbent.cluster.engine.Engine;
import dev.incumbent.cluster.engine.MemberState;
import dev.incumbent.cluster.folder.Address;
import dev.incumbent.cluster.folder.FormedCluster;
import dev.incumbent.cluster.folder.FormedCluster.Member;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Determines the members' health on the leader, from Raft replies and a probe of each member.
 *
 * <p>Threads: thread-safe. {@link #take} blocks for a few seconds at most.
 */
final class MemberSurvey {
  private static final Duration MIN_SILENCE = Duration.ofSeconds(2);
  private static final Duration MARGIN = Duration.ofSeconds(1);
  private static final long PAUSE_MILLIS = 100;

  private final MemberHost host;
  private final MemberCalls calls;

  /**
   * The result of a survey.
   *
   * @param bootstrapAlone members that would form a second cluster after losing their disk
   */
  record Result(
      FormedCluster group, Map<Member, MemberList.Health> health, List<Address> bootstrapAlone) {

    MemberList toList(Member leader, List<String> notes) {
      List<String> warnings = new ArrayList<>(notes);
      int size = health.size();
      if (size % 2 == 0) {
        warnings.add(
            "%s members tolerate no more failures than %s. Add or remove one"
                .formatted(size, size - 1));
      }
      for (Address address : size > 1 ? bootstrapAlone : List.<Address>of()) {
        warnings.add(
            "%s would form a second cluster if it lost its disk. Restart it with --join instead of --bootstrap"
                .formatted(address));
      }
      List<MemberList.Member> members = new ArrayList<>();
      health.forEach((it, state) ->
          members.add(
              new MemberList.Member(
                  it.node().toString(),
                  it.front().toString(),
                  it.raft().toString(),
                  it.equals(leader),
                  state)));
      return new MemberList(
          group.cluster().toString(), group.revision().level(), members, warnings);
    }
  }

  MemberSurvey(MemberHost host, MemberCalls calls) {
    this.host = host;
    this.calls = calls;
  }

  /** How long a node may be silent in Raft before it counts as down. */
  Duration silenceLimit() {
    return Collections.max(List.of(MIN_SILENCE, host.electionTimeout().multipliedBy(2)));
  }

  boolean isSilent(Engine engine, Member member, Duration limit) {
    return !member.equals(host.self())
        && engine
            .voters()
            .follower(member.node().toString())
            .filter(it -> it.silenceNanos() < limit.toNanos())
            .isEmpty();
  }

  /** Whether the member's log is known to reach that index. */
  boolean has(Engine engine, Member member, long index) {
    return member.equals(host.self())
        || engine
            .voters()
            .follower(member.node().toString())
            .filter(it -> it.matchIndex() >= index)
            .isPresent();
  }

  /**
   * Repeats the probes until they agree with Raft. They differ just after a crash or an election.
   */
  Result take(Engine engine, FormedCluster group) throws InterruptedException {
    long committed = engine.status().log().committed();
    long deadline = System.nanoTime() + silenceLimit().plus(MARGIN).toNanos();
    while (true) {
      boolean last = System.nanoTime() - deadline >= 0;
      Map<Address, MemberMessage> replies = calls.probe(group.fronts(), Optional.of(group));
      Map<Member, MemberList.Health> health = new LinkedHashMap<>();
      List<Address> bootstrapAlone = new ArrayList<>();
      boolean settled = true;
      for (Member member : group.members()) {
        Optional<MemberMessage.Identity> node =
            Optional.ofNullable(replies.get(member.front()))
                .filter(MemberMessage.Identity.class::isInstance)
                .map(MemberMessage.Identity.class::cast);
        boolean silent = isSilent(engine, member, silenceLimit());
        MemberList.Health state =
            judge(group, member, node, silent, has(engine, member, committed));
        health.put(member, state);
        settled &=
            state == MemberList.Health.UP
                || state == MemberList.Health.LOST
                || (silent && node.isEmpty());
        node.filter(MemberMessage.Identity::bootstrapsAlone)
            .ifPresent(_ -> bootstrapAlone.add(member.front()));
      }
      if (settled || last) {
        return new Result(group, health, bootstrapAlone);
      }
      Thread.sleep(PAUSE_MILLIS);
    }
  }

  private static MemberList.Health judge(
      FormedCluster group,
      Member member,
      Optional<MemberMessage.Identity> node,
      boolean silent,
      boolean caughtUp) {
    if (node.filter(it -> it.waitsFor(group)).isPresent()) {
      return MemberList.Health.LOST;
    }
    if (silent || !caughtUp) {
      return MemberList.Health.DOWN;
    }
    return node.filter(it -> it.self().equals(member) && it.level() >= MemberState.MEMBERS_LEVEL)
            .isPresent()
        ? MemberList.Health.UP
        : MemberList.Health.OUTDATED;
  }
}
