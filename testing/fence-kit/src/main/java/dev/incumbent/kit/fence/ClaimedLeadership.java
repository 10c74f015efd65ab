package dev.incumbent.kit.fence;

import dev.incumbent.election.CandidateName;
import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.StopSignal;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.fencing.GrantId;
import dev.incumbent.fencing.TokenSpace;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** The leadership of a claim, without a coordinator. It lasts until it is given up. */
final class ClaimedLeadership implements Leadership, StopSignal {
  private final Claim claim;
  private final CompletableFuture<Cause> stage = new CompletableFuture<>();
  private final CountDownLatch ended = new CountDownLatch(1);
  private volatile boolean isLost;

  ClaimedLeadership(Claim claim) {
    this.claim = claim;
  }

  @Override
  public ElectionName election() {
    return claim.space().election();
  }

  @Override
  public CandidateName candidate() {
    return new CandidateName("fence-kit");
  }

  @Override
  public FencingToken token() {
    return claim.token();
  }

  @Override
  public GrantId grant() {
    return claim.grant();
  }

  @Override
  public TokenSpace space() {
    return claim.space();
  }

  @Override
  public Duration remaining() {
    return isLost ? Duration.ZERO : claim.remaining().get();
  }

  @Override
  public boolean inJeopardy() {
    return false;
  }

  @Override
  public StopSignal stopSignal() {
    return this;
  }

  @Override
  public void requireValid() {
    if (isLost) {
      throw Failure.of(FailureCode.LEADERSHIP_LOST, "the leadership was given up").toException();
    }
  }

  @Override
  public void giveUp(String why) {
    isLost = true;
    stage.complete(Cause.LOST);
    ended.countDown();
  }

  /** Sets the stop signal, as a shutdown does. The lease stays valid. */
  void askToStop() {
    stage.complete(Cause.CLOSING);
    ended.countDown();
  }

  @Override
  public <T> T call(Callable<T> work) throws Exception {
    if (stage.isDone()) {
      throw Failure.of(FailureCode.LEADERSHIP_LOST, "the leadership was stopped").toException();
    }
    return CurrentLeadership.call(this, work);
  }

  @Override
  public Optional<Cause> cause() {
    return Optional.ofNullable(stage.getNow(null));
  }

  @Override
  public void await() throws InterruptedException {
    ended.await();
  }

  @Override
  public boolean await(Duration atMost) throws InterruptedException {
    return ended.await(atMost.toNanos(), TimeUnit.NANOSECONDS);
  }

  @Override
  public CompletionStage<Cause> asStage() {
    return stage.minimalCompletionStage();
  }
}
