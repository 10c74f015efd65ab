package dev.incumbent.cluster.members;

import dev.incumbent.cluster.folder.Address;
import dev.incumbent.cluster.folder.FormedCluster;
import dev.incumbent.cluster.folder.FormedCluster.Member;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.IncumbentException;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides whether a membership change is safe, and in which order its steps run.
 *
 * <p>A member that works is removed last, so the cluster never has fewer copies than before. One
 * that is down is removed first, so the majority does not grow while it is missing.
 *
 * @param leaving the member to remove
 * @param joining the node to add
 * @param removeFirst whether the removal precedes the addition
 */
record ChangePlan(Optional<Member> leaving, Optional<Member> joining, boolean removeFirst) {

  /**
   * Plans a change.
   *
   * @param health every current member
   * @throws dev.incumbent.error.RejectedException with the reason, if the change is not allowed
   */
  static ChangePlan of(
      Map<Member, MemberList.Health> health,
      Optional<Member> leaving,
      Optional<Member> joining,
      boolean force) {
    List<Member> staying =
        health.keySet().stream().filter(it -> !leaving.equals(Optional.of(it))).toList();
    requireSize(staying.size() + (joining.isPresent() ? 1 : 0));
    joining.ifPresent(it -> requireFreeAddresses(it, staying));
    requireReachable(health);
    boolean removeFirst =
        leaving.isPresent()
            && (joining.isEmpty()
                || health.get(leaving.get()) != MemberList.Health.UP
                || health.size() == FormedCluster.MAX_MEMBERS
                || sharesAddress(leaving.get(), joining.get()));
    requireQuorum(health, List.copyOf(health.keySet()));
    if (removeFirst) {
      requireQuorum(health, staying);
    }
    if (joining.isPresent()) {
      requireQuorum(health, Stream.concat(staying.stream(), joining.stream()).toList());
    }
    if (!force) {
      requireUp(health, staying);
    }
    return new ChangePlan(leaving, joining, removeFirst);
  }

  private static void requireSize(int size) {
    if (size == 0) {
      throw rejected("the last member cannot be removed. Add another one first");
    }
    if (size > FormedCluster.MAX_MEMBERS) {
      throw rejected(
          "the cluster has the maximum of %s members. Remove or replace one"
              .formatted(FormedCluster.MAX_MEMBERS));
    }
  }

  private static void requireFreeAddresses(Member joining, List<Member> staying) {
    for (Member member : staying) {
      if (sharesAddress(member, joining)) {
        throw rejected(
            "the node at %s (Raft at %s) has an address of member %s (Raft at %s). Replace that member instead"
                .formatted(joining.front(), joining.raft(), member.front(), member.raft()));
      }
    }
  }

  private static boolean sharesAddress(Member one, Member other) {
    return !Collections.disjoint(
        List.of(one.front(), one.raft()), List.of(other.front(), other.raft()));
  }

  private static void requireReachable(Map<Member, MemberList.Health> health) {
    List<Address> outdated = with(health, health.keySet(), MemberList.Health.OUTDATED);
    if (!outdated.isEmpty()) {
      throw rejected(
          "the leader cannot reach the client port of members %s. Check their addresses and the firewall"
              .formatted(outdated));
    }
  }

  /** A node that is not a member yet counts as up: it votes only after it has caught up. */
  private static void requireQuorum(Map<Member, MemberList.Health> health, List<Member> voters) {
    List<Address> down =
        voters.stream()
            .filter(it -> health.getOrDefault(it, MemberList.Health.UP) != MemberList.Health.UP)
            .map(Member::front)
            .toList();
    int majority = voters.size() / 2 + 1;
    if (voters.size() - down.size() < majority) {
      throw rejected(
          "the change would lose the quorum: %s members need %s to be up, but %s would be down. Start, replace or remove those first"
              .formatted(voters.size(), majority, down));
    }
  }

  /** Ratis denies its vote to a candidate that its own list lacks. A lost member never returns. */
  private static void requireUp(Map<Member, MemberList.Health> health, List<Member> staying) {
    List<Address> down = with(health, staying, MemberList.Health.DOWN);
    if (!down.isEmpty()) {
      throw rejected(
          "members %s are down and would miss the change, which can block a later election. Start, replace or remove them first, or force the change"
              .formatted(down));
    }
  }

  private static List<Address> with(
      Map<Member, MemberList.Health> health, Collection<Member> members, MemberList.Health wanted) {
    return members.stream().filter(it -> health.get(it) == wanted).map(Member::front).toList();
  }

  static IncumbentException rejected(String message) {
    return Failure.of(FailureCode.REJECTED, message).toException();
  }
}
