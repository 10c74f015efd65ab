package dev.incumbent.core.session;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.core.session.PromotionProtocol.ClaimFence;
import dev.incumbent.core.session.PromotionProtocol.FencePredecessor;
import dev.incumbent.core.session.PromotionProtocol.PromotionEnd;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.ElectionName;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.fencing.FencingAction;
import dev.incumbent.fencing.FencingStep;
import dev.incumbent.fencing.FencingTarget;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.fencing.GrantId;
import dev.incumbent.fencing.Predecessor;
import dev.incumbent.fencing.TokenSpace;
import dev.incumbent.session.SessionId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** S-4: what is done between a grant and the word that the work may start, and in which order. */
class PromotionProtocolTest {
  private static final long BOUND_NANOS = 10_000;

  private long nowNanos;
  private long leadershipNanos = 8_000;

  private record Named(String name) implements FencingAction {
    @Override
    public void fence(FencingTarget target) {}
  }

  private PromotionProtocol promotion(
      List<String> fences, List<String> toClaim, List<FencingStep> actions, long... predecessors) {
    ClientAction.Grant grant =
        new ClientAction.Grant(
            new TokenSpace("c1", new ElectionName("orders")),
            new CandidateName("a"),
            new FencingToken(9),
            new GrantId(1, 2),
            toClaim,
            LongStream.of(predecessors).mapToObj(PromotionProtocolTest::predecessor).toList(),
            1);
    return new PromotionProtocol(
        new ClientAction.Promote(1, grant, BOUND_NANOS),
        fences,
        actions,
        () -> nowNanos,
        () -> leadershipNanos);
  }

  private static Predecessor predecessor(long token) {
    return new Predecessor(
        new FencingToken(token),
        new GrantId(token, token),
        new SessionId(token, token),
        new CandidateName("b"),
        "host/1/2/3");
  }

  private static FencingStep must(String name) {
    return FencingStep.must(new Named(name), Duration.ofMillis(1));
  }

  private static FencingStep tried(String name) {
    return FencingStep.bestEffort(new Named(name), Duration.ofMillis(1));
  }

  private static Failure stale(long highWater) {
    return Failure.staleToken("fence", 9, highWater);
  }

  /** Lets each step succeed, up to the end. */
  private static List<String> steps(PromotionProtocol promotion) {
    List<String> steps = new ArrayList<>();
    PromotionProtocol.Step step = promotion.next();
    while (!(step instanceof PromotionEnd)) {
      if (step instanceof ClaimFence claim) {
        steps.add(claim.fence());
        promotion.claimed();
      } else if (step instanceof FencePredecessor fencing) {
        steps.add(fencing.action().action().name() + " " + fencing.target().predecessor().token());
        promotion.fenced();
      }
      step = promotion.next();
    }
    assertThat(step).isEqualTo(promotion.next());
    return steps;
  }

  private static Failure failure(PromotionProtocol promotion) {
    assertThat(promotion.next()).isInstanceOf(PromotionEnd.class);
    return ((PromotionEnd) promotion.next()).failure().orElseThrow();
  }

  @Test
  void s4_claimsEveryFenceAndThenFencesTheOldestPredecessorFirst() {
    PromotionProtocol promotion =
        promotion(List.of("b", "a", "c"), List.of("c", "a"), List.of(must("x"), tried("y")), 3, 5);

    assertThat(steps(promotion)).containsExactly("a", "b", "c", "x 3", "y 3", "x 5", "y 5");
    assertThat(promotion.next()).isEqualTo(new PromotionEnd(Optional.empty()));
  }

  @Test
  void s1_triesEveryFenceAndReportsTheHighestTokenSeen() {
    PromotionProtocol promotion =
        promotion(List.of("a", "b", "c", "d"), List.of(), List.of(must("x")), 3);
    promotion.next();
    promotion.refused(stale(12));
    promotion.next();
    promotion.refused(stale(40));
    promotion.next();
    promotion.refused(stale(20));
    promotion.next();
    promotion.claimed();

    Failure failure = failure(promotion);
    assertThat(failure.code()).isEqualTo(FailureCode.STALE_TOKEN);
    assertThat(failure.allowed()).isEqualTo("40");
    assertThat(failure.message()).startsWith("fence 'b': ");
  }

  @Test
  void endsWithAClaimThatFailedForAnotherReasonThanItsToken() {
    PromotionProtocol promotion = promotion(List.of("a", "b", "c"), List.of(), List.of());
    promotion.next();
    promotion.refused(stale(12));
    promotion.next();
    promotion.refused(Failure.of(FailureCode.UNAVAILABLE, "it is down"));

    assertThat(failure(promotion))
        .isEqualTo(Failure.of(FailureCode.UNAVAILABLE, "fence 'b': it is down"));
  }

  @Test
  void endsWhenAClaimsOutcomeIsUnknown() {
    PromotionProtocol promotion = promotion(List.of("a", "b"), List.of(), List.of());
    promotion.next();
    promotion.unanswered("silence");

    assertThat(failure(promotion).code()).isEqualTo(FailureCode.OUTCOME_UNKNOWN);
  }

  @Test
  void s4_failsOnAPredecessorsFenceThatItCannotClaim() {
    PromotionProtocol promotion = promotion(List.of("b"), List.of("a"), List.of());

    assertThat(failure(promotion).code()).isEqualTo(FailureCode.REJECTED);
    assertThat(failure(promotion).message()).contains("'a'");
  }

  @Test
  void s4_failsIfARequiredActionFailsAndContinuesIfAnOptionalOneDoes() {
    PromotionProtocol promotion =
        promotion(List.of(), List.of(), List.of(tried("x"), must("y"), must("z")), 3);
    promotion.notFenced((FencePredecessor) promotion.next(), "no answer");
    FencePredecessor must = (FencePredecessor) promotion.next();
    assertThat(must.action().action().name()).isEqualTo("y");
    promotion.notFenced(must, "no answer");

    assertThat(failure(promotion).message())
        .isEqualTo(
            "fencing action 'y' for predecessor 'b' (host/1/2/3) with token 3 failed: no answer");
  }

  @Test
  void s4_beginsNothingOnceNoTimeIsLeft() {
    PromotionProtocol claims = promotion(List.of("a"), List.of(), List.of());
    leadershipNanos = 0;
    assertThat(failure(claims).code()).isEqualTo(FailureCode.LEADERSHIP_LOST);

    PromotionProtocol fences = promotion(List.of(), List.of(), List.of(must("x")), 3);
    leadershipNanos = 8_000;
    nowNanos = BOUND_NANOS;
    assertThat(failure(fences).message())
        .isEqualTo(
            "leadership 9 of a in orders ended before fencing action 'x' for predecessor 'b'"
                + " (host/1/2/3) with token 3 was started");
  }

  @Test
  void aStepHasTheTimeThatIsLeftToWhateverEndsFirst() {
    PromotionProtocol promotion =
        promotion(
            List.of("a"),
            List.of(),
            List.of(FencingStep.must(new Named("x"), Duration.ofMillis(1))),
            3);
    ClaimFence claim = (ClaimFence) promotion.next();
    assertThat(claim.claim().remaining().get()).isEqualTo(Duration.ofNanos(8_000));
    nowNanos = 4_000;
    assertThat(claim.claim().remaining().get()).isEqualTo(Duration.ofNanos(6_000));
    promotion.claimed();

    FencePredecessor fencing = (FencePredecessor) promotion.next();
    leadershipNanos = 5_000;
    assertThat(fencing.target().remaining().get()).isEqualTo(Duration.ofNanos(5_000));
    nowNanos = BOUND_NANOS + 1;
    assertThat(fencing.target().remaining().get()).isZero();
  }

  @Test
  void isCompleteIfTheGrantClaimedEveryFenceAndThereIsNoPredecessor() {
    assertThat(
            promotion(List.of("a"), List.of("a"), List.of(must("x")))
                .isCompleteByGrant("a"::equals))
        .isTrue();
    assertThat(promotion(List.of("a", "b"), List.of(), List.of()).isCompleteByGrant("a"::equals))
        .isFalse();
    assertThat(promotion(List.of("a"), List.of("b"), List.of()).isCompleteByGrant(_ -> true))
        .isFalse();
    assertThat(
            promotion(List.of("a"), List.of(), List.of(must("x")), 3).isCompleteByGrant(_ -> true))
        .isFalse();
  }
}
