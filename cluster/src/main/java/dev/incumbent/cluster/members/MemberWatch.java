package dev.incumbent.cluster.members;

import dev.incumbent.cluster.engine.Engine;
import dev.incumbent.cluster.engine.EngineStatus;
import dev.incumbent.cluster.engine.MemberState;
import dev.incumbent.cluster.folder.Address;
import dev.incumbent.cluster.folder.FormedCluster;
import dev.incumbent.cluster.folder.FormedCluster.Member;
import dev.incumbent.cluster.folder.RandomId;
import dev.incumbent.cluster.wire.FailureStreak;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A node's automatic membership maintenance, which runs about once a second.
 *
 * <pre>
 * node       finds                                          does
 * no leader  -                                              exchanges lists with the peers it knows
 * no leader  that it had one before                         logs the lost quorum
 * no leader  waiting nodes at a majority of the addresses   reports it ({@link LostMembers})
 * leader     a silent member                                sends it the list
 * leader     a waiting node at the address of a member      replaces that member
 *            that has been silent for 10 s
 * leader     a replacement of which one step was done       does the other, and starts no new one
 * </pre>
 *
 * <p>The cluster therefore never grows by itself, and shrinks by at most one member.
 *
 * <p>Threads: not thread-safe; {@link #check} blocks.
 */
final class MemberWatch {
  private static final Duration LOST_AFTER = Duration.ofSeconds(10);

  private final MemberHost host;
  private final KnownMembers known;
  private final MemberCalls calls;
  private final MemberSurvey survey;
  private final LostMembers lost;
  private final FailureStreak quorum =
      new FailureStreak("reaching a quorum", Duration.ofSeconds(1));
  private boolean hadQuorum;
  private long contactNanos = System.nanoTime();

  MemberWatch(MemberHost host, KnownMembers known, MemberCalls calls, LostMembers lost) {
    this.lost = lost;
    this.host = host;
    this.known = known;
    this.calls = calls;
    this.survey = new MemberSurvey(host, calls);
  }

  /** Returns the change that is due, if any. */
  Optional<MemberMessage.Change> check() throws InterruptedException {
    Optional<FormedCluster> group = known.group();
    if (group.isEmpty()) {
      lost.checkWhileWaiting();
      return Optional.empty();
    }
    Optional<EngineStatus> status = host.engine().map(Engine::status);
    long limitNanos = survey.silenceLimit().toNanos();
    if (group.get().members().contains(host.self())
        && status
            .filter(it -> it.contact().ageNanos().orElse(Long.MAX_VALUE) < limitNanos)
            .isPresent()) {
      contactNanos = System.nanoTime();
      hadQuorum = true;
      quorum.succeeded();
      lost.update(group.get(), Map.of());
    } else if (System.nanoTime() - contactNanos >= limitNanos) {
      if (hadQuorum) {
        quorum.failed(
            "this node has lost contact with the majority of %s, so it grants and renews nothing. Check those nodes, their Raft ports, and the disk of this node"
                .formatted(group.get().fronts()));
      }
      exchangeLists(group.get());
      return Optional.empty();
    }
    Optional<Engine> leading =
        host.engine().filter(it -> it.status().role() == EngineStatus.Role.LEADER_READY);
    return leading.isPresent() ? checkAsLeader(leading.get()) : Optional.empty();
  }

  private void exchangeLists(FormedCluster group) throws InterruptedException {
    List<Address> peers =
        Stream.concat(group.fronts().stream(), host.configuredPeers().stream())
            .filter(it -> !it.equals(host.self().front()))
            .toList();
    Map<Address, MemberMessage> replies = calls.probe(peers, Optional.of(group));
    for (MemberMessage reply : replies.values()) {
      if (reply instanceof MemberMessage.Identity node) {
        node.group().ifPresent(known::learn);
      }
    }
    lost.update(known.group().orElseThrow(), replies);
  }

  private Optional<MemberMessage.Change> checkAsLeader(Engine engine) throws InterruptedException {
    MemberChange change = new MemberChange(engine, host, known, calls);
    FormedCluster group = change.group();
    List<Member> silent =
        group.members().stream()
            .filter(it -> survey.isSilent(engine, it, survey.silenceLimit()))
            .toList();
    Map<Address, MemberMessage> replies =
        calls.probe(silent.stream().map(Member::front).toList(), Optional.of(group));
    Optional<MemberState.Replacement> pending =
        engine.voters().state().pending().filter(change::isHalfDone);
    if (pending.isPresent()) {
      return complete(pending.get(), group);
    }
    Duration lostAfter = Collections.max(List.of(LOST_AFTER, survey.silenceLimit()));
    return silent.stream()
        .filter(it -> survey.isSilent(engine, it, lostAfter))
        .map(Member::front)
        .filter(it -> waits(replies.get(it), group))
        .findFirst()
        .map(it -> automatic(Optional.of(it), it));
  }

  private Optional<MemberMessage.Change> complete(
      MemberState.Replacement pending, FormedCluster group) throws InterruptedException {
    Address successor = Address.parse(pending.successor());
    Optional<Address> leaving = group.member(RandomId.parse(pending.leaving())).map(Member::front);
    return leaving.isPresent() || waits(calls.probe(successor, group), group)
        ? Optional.of(automatic(leaving, successor))
        : Optional.empty();
  }

  private static boolean waits(@Nullable MemberMessage reply, FormedCluster group) {
    return reply instanceof MemberMessage.Identity node && node.waitsFor(group);
  }

  private static MemberMessage.Change automatic(Optional<Address> leaving, Address joining) {
    return new MemberMessage.Change(leaving, Optional.of(joining), false, false, "automatic");
  }
}
