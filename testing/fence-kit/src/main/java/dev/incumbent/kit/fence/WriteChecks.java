package dev.incumbent.kit.fence;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.election.ElectionName;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.error.LeadershipLostException;
import dev.incumbent.error.RejectedException;
import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.fencing.GrantId;
import dev.incumbent.fencing.TokenSpace;
import dev.incumbent.kit.fence.FenceUnderTest.Step;
import dev.incumbent.kit.fence.FenceUnderTest.Write;
import org.junit.jupiter.api.Test;

/** Which writes are applied, and how the others are rejected. */
abstract class WriteChecks extends FenceFixture {
  /** Every write of the current grant is applied. */
  @Test
  public final void s3_takesWhatTheCurrentGrantWrites() throws Exception {
    Claim first = claimed();
    write(first, "one");
    write(first, "two");
    write(claimed(), "three");
    assertEffects("one", "two", "three");
  }

  @Test
  public final void s3_refusesAnOlderToken() throws Exception {
    Claim old = claimed();
    write(old, "in time");
    claimed();
    assertStale("a write with an older token", () -> write(old, "late"));
    assertEffects("in time");
  }

  @Test
  public final void s3_refusesAnEqualTokenOfAnotherGrant() throws Exception {
    Claim current = claimed();
    assertStale(
        "a write with the token of another grant", () -> write(withSameToken(current), "copied"));
    assertEffects();
  }

  /**
   * A write with a token above the fence's ends the leadership: either the store was rolled back,
   * or the claim was omitted.
   */
  @Test
  public final void s3_stopsAWriterAboveTheFence() throws Exception {
    Claim current = claimed();
    IncumbentException rejection =
        assertRejected(
            "a write with a token above the fence's",
            () -> write(withHigherToken(current), "above"));
    assertThat(rejection).isInstanceOf(LeadershipLostException.class);
    assertEffects();
  }

  @Test
  public final void s3_refusesAWriteBeforeTheFirstClaim() throws Exception {
    Claim unclaimed =
        new Claim(scope().space(), new FencingToken(1), new GrantId(9, 9), LONG_LEASE);
    assertRejected("a write before the first claim", () -> write(unclaimed, "unclaimed"));
    assertEffects();
  }

  @Test
  public final void s3_refusesAWriteOfAnotherElection() throws Exception {
    Claim current = claimed();
    ElectionName other = new ElectionName(current.space().election() + "-other");
    Claim foreign =
        new Claim(
            new TokenSpace(current.space().cluster(), other),
            current.token(),
            current.grant(),
            LONG_LEASE);
    assertRejected("a write of another election's leader", () -> write(foreign, "foreign"));
    assertEffects();
  }

  @Test
  public final void s3_refusesAWriteWithoutAToken() throws Exception {
    Write tokenless =
        required(scope().tokenless(), "through which nothing can be written without a token");
    Claim current = claimed();
    assertRejected("a write without a token", () -> tokenless.write(current, "bare"));
    assertEffects();
  }

  @Test
  public final void s3_refusesEveryWriteWhenItsRecordIsLost() throws Exception {
    Step loss = required(scope().loss(), "whose record cannot be lost without its scope");
    Claim current = claimed();
    loss.run();
    assertRejected("a write without a fence", () -> write(current, "unfenced"));
    assertEffects();
  }

  /** A claim does not recreate a lost record, because that would hide the loss. */
  @Test
  public final void s3_refusesEveryClaimWhenItsRecordIsLost() throws Exception {
    Step loss = required(scope().loss(), "whose record cannot be lost without its scope");
    claimed();
    loss.run();
    IncumbentException rejection =
        assertRejected("a claim without a fence", () -> claim(granted()));
    assertThat(rejection).isInstanceOf(RejectedException.class);
  }

  /** The rejection of a stale write reports the offered token and the fence's token. */
  @Test
  public final void s3_tellsBothTokensOfAStaleWrite() throws Exception {
    Claim old = claimed();
    Claim current = claimed();
    assertBothTokens(assertStale("a stale write", () -> write(old, "late")), old, current);
  }
}
