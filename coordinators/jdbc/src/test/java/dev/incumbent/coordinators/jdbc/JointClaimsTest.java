package dev.incumbent.coordinators.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.coordinators.jdbc.internal.JointClaims;
import dev.incumbent.coordinators.jdbc.internal.JointClaims.Offer;
import dev.incumbent.coordinators.jdbc.internal.JointClaims.Receipt;
import dev.incumbent.election.ElectionName;
import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.fencing.GrantId;
import dev.incumbent.fencing.TokenSpace;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

final class JointClaimsTest {
  private static final Offer OFFER = new Offer("database", "1/2/3", "", "");
  private static final List<String> FENCES = List.of("database");
  private static final Receipt RECEIPT =
      new Receipt(new FencingToken(5), new GrantId(1, 1), "1/2/3");

  private final JointClaims claims = new JointClaims();

  @Test
  void aReceiptCountsOnceForItsOwnGrant() {
    claims.leave(space("a"), RECEIPT);
    assertThat(takes("b", 5, 1) || takes("a", 6, 1) || takes("a", 5, 2)).isFalse();
    assertThat(takes("a", 5, 1)).isTrue();
    assertThat(takes("a", 5, 1)).isFalse();
  }

  @Test
  void anOfferCoversItsGroupAndFenceUntilAnError() {
    claims.offer(space("a/lock/1"), OFFER);
    assertThat(claims.findOffer(space("a/lock/2"), FENCES)).contains(OFFER);
    assertThat(claims.findOffer(space("a/lock/2"), List.of("other"))).isEmpty();
    assertThat(claims.findOffer(space("a"), FENCES)).isEmpty();
    claims.suspend();
    assertThat(claims.findOffer(space("a/lock/2"), FENCES)).isEmpty();
  }

  @Test
  void jobsShareAnOfferThatCoversNoOtherElection() {
    claims.offer(space("job/a"), OFFER);
    assertThat(claims.findOffer(space("job/b"), FENCES)).contains(OFFER);
    for (String other : List.of("job", "jobs/b", "job/lock/1", "job/shard/1")) {
      assertThat(claims.findOffer(space(other), FENCES)).as(other).isEmpty();
    }
    TokenSpace elsewhere = new TokenSpace("other", new ElectionName("job/a"));
    assertThat(claims.findOffer(elsewhere, FENCES)).isEmpty();
  }

  @Test
  void dropsTheOldestEntries() {
    for (int i = 0; i <= 1_024; i++) {
      claims.leave(space("a" + i), RECEIPT);
      claims.offer(space("a" + i), OFFER);
    }
    assertThat(takes("a0", 5, 1)).isFalse();
    assertThat(takes("a1", 5, 1)).isTrue();
    assertThat(claims.findOffer(space("a0"), FENCES)).isEmpty();
    assertThat(claims.findOffer(space("a1"), FENCES)).isPresent();
  }

  private boolean takes(String lock, long token, long grant) {
    var claim =
        new Claim(space(lock), new FencingToken(token), new GrantId(1, grant), () -> Duration.ZERO);
    return claims.take(claim, _ -> true).isPresent();
  }

  private static TokenSpace space(String lock) {
    return new TokenSpace("cluster", new ElectionName(lock));
  }
}
