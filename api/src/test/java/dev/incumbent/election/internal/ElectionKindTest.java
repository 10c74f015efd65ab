package dev.incumbent.election.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.election.CandidateName;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.internal.ElectionKind.ShardName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ElectionKindTest {
  @ParameterizedTest
  @CsvSource({
    // name, holder, job, brief, shares renewals, shard, slot
    "mail, a, false, false, true, false, false",
    "jobs/mail, a, false, false, true, false, false",
    "mail, a#lock, false, true, false, false, false",
    "job/mail, a, true, true, false, false, false",
    "job/mail/eu, a, false, true, false, false, false",
    "job/shard/1, a, false, true, false, true, false",
    "orders/shard/1, a, false, false, true, true, false",
    "orders/member/1, a, false, false, false, false, true",
    "orders/member/12345678901, a, false, false, false, false, true",
    "orders/member/x, a, false, false, true, false, false",
    "/shard/1, a, false, false, true, false, false"
  })
  void readsTheStoredForms(
      String name,
      String holder,
      boolean job,
      boolean brief,
      boolean shares,
      boolean shard,
      boolean slot) {
    ElectionKind kind = ElectionKind.of(new ElectionName(name), new CandidateName(holder));

    assertThat(kind)
        .returns(job, ElectionKind::isJob)
        .returns(brief, ElectionKind::isBrief)
        .returns(shares, ElectionKind::sharesRenewals)
        .returns(shard, ElectionKind::isShard)
        .returns(slot, ElectionKind::isSlot);
  }

  @Test
  void splitsAShardsNameAtItsLastNumber() {
    assertThat(ElectionKind.of("a/member/1/shard/23").findShardName())
        .contains(new ShardName("a/member/1", false, 23));
    assertThat(ElectionKind.of("a/member/12345678901").findShardName()).isEmpty();
  }
}
