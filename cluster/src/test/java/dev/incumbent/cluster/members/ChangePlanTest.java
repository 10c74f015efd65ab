package dev.incumbent.cluster.members;

import static dev.incumbent.cluster.members.MemberList.Health.DOWN;
import static dev.incumbent.cluster.members.MemberList.Health.LOST;
import static dev.incumbent.cluster.members.MemberList.Health.OUTDATED;
import static dev.incumbent.cluster.members.MemberList.Health.UP;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.cluster.folder.Address;
import dev.incumbent.cluster.folder.FormedCluster.Member;
import dev.incumbent.cluster.folder.RandomId;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ChangePlanTest {
  private static final Optional<Member> NONE = Optional.empty();
  private static final Optional<Member> FIRST = Optional.of(member(0, 0));
  private static final Optional<Member> NEW = Optional.of(member(9, 9));

  private static Member member(int id, int host) {
    return new Member(new RandomId(0, id), new Address("h" + host, 1), new Address("h" + host, 2));
  }

  private static Map<Member, MemberList.Health> cluster(MemberList.Health... states) {
    Map<Member, MemberList.Health> health = new LinkedHashMap<>();
    for (int i = 0; i < states.length; i++) {
      health.put(member(i, i), states[i]);
    }
    return health;
  }

  @Test
  void aWorkingMemberIsRemovedLastUnlessThereIsNoRoom() {
    assertThat(ChangePlan.of(cluster(UP, UP, UP), FIRST, NEW, false).removeFirst()).isFalse();
    assertThat(ChangePlan.of(cluster(DOWN, UP, UP), FIRST, NEW, false).removeFirst()).isTrue();
    assertThat(ChangePlan.of(cluster(UP, UP, UP, UP, UP, UP, UP), FIRST, NEW, false).removeFirst())
        .isTrue();
  }

  @Test
  void forceAcceptsAMemberThatIsDownButNeverALostQuorum() {
    assertThatThrownBy(() -> ChangePlan.of(cluster(UP, UP, DOWN), NONE, NEW, false))
        .hasMessageContaining("[h2:1] are down");
    assertThat(ChangePlan.of(cluster(UP, UP, DOWN), NONE, NEW, true).joining()).isEqualTo(NEW);
    assertThatThrownBy(() -> ChangePlan.of(cluster(UP, UP, DOWN), FIRST, NONE, true))
        .hasMessageContaining("2 members need 2 to be up");
    assertThatThrownBy(() -> ChangePlan.of(cluster(UP, UP, UP, DOWN, DOWN), FIRST, NONE, true))
        .hasMessageContaining("4 members need 3 to be up");
  }

  @Test
  void twoLostDisksOfFiveDoNotBlockEachOther() {
    assertThat(
            ChangePlan.of(cluster(LOST, LOST, UP, UP, UP), FIRST, Optional.of(member(9, 0)), false)
                .removeFirst())
        .isTrue();
  }

  @Test
  void anUnreachableClientPortBlocksEveryChange() {
    assertThatThrownBy(() -> ChangePlan.of(cluster(OUTDATED, UP, UP), FIRST, NONE, true))
        .hasMessageContaining("cannot reach the client port");
  }

  @Test
  void sizesAndAddressesAreBounded() {
    assertThatThrownBy(() -> ChangePlan.of(cluster(UP, UP, UP, UP, UP, UP, UP), NONE, NEW, false))
        .hasMessageContaining("maximum of 7");
    assertThatThrownBy(
            () -> ChangePlan.of(cluster(LOST, UP, UP), NONE, Optional.of(member(9, 0)), false))
        .hasMessageContaining("Replace that member instead");
  }
}
