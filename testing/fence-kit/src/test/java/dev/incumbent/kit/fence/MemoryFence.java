package dev.incumbent.kit.fence;

import dev.incumbent.election.Leadership;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.Fence;
import dev.incumbent.fencing.FenceRule;
import dev.incumbent.fencing.TokenSpace;
import dev.incumbent.fencing.WriterIdentity;
import dev.incumbent.kit.fence.FenceUnderTest.PassedWrites;
import dev.incumbent.kit.fence.FenceUnderTest.Step;
import dev.incumbent.kit.fence.MemoryStorage.Passed;
import dev.incumbent.threads.internal.WriteDeadline;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;

/**
 * A correct in-memory fence. Each decision is a separate method, so that a faulty subclass can
 * override just that one.
 */
class MemoryFence implements Fence {
  private static final long POLL_INTERVAL_MILLIS = 2;

  final MemoryStorage storage = new MemoryStorage();
  final PassedWrites policy;
  private int waitingClaims;

  /** Creates a fence whose claims abort the writes that block them. */
  MemoryFence() {
    this(PassedWrites.ENDED);
  }

  MemoryFence(PassedWrites policy) {
    this.policy = policy;
  }

  @Override
  public final String name() {
    return "memory";
  }

  @Override
  public void claim(Claim claim) throws InterruptedException {
    synchronized (storage) {
      requireTime(claim);
      awaitStorage(claim);
      requireRecordForClaim();
      requireSpace(claim.space());
      if (isHeldBy(claim)) {
        repeat();
        return;
      }
      requireNewer(claim);
      waitingClaims++;
      try {
        resolvePassedWrites(claim);
      } finally {
        waitingClaims--;
      }
      raise(claim);
    }
  }

  void write(Claim writer, String effect) {
    synchronized (storage) {
      check(writer);
      apply(effect);
    }
  }

  void writeAs(Leadership leader, String effect, Runnable callback) {
    callback.run();
    try {
      write(new Claim(leader.space(), leader.token(), leader.grant(), leader::remaining), effect);
    } catch (IncumbentException e) {
      throw rejected(leader, e.failure());
    }
  }

  IncumbentException rejected(Leadership leader, Failure rejection) {
    return WriterIdentity.of(leader).rejected(rejection);
  }

  /** Only the correct fences and the faults that those checks exist for opt in. */
  boolean endsStaleLeaderships() {
    return getClass() == MemoryFence.class
        || getClass() == ConfirmingMemoryFence.class
        || getClass().getEnclosingClass() == RejectionFaults.class;
  }

  /** The same for the checks of a valid leader. */
  boolean servesValidLeaders() {
    return getClass() == MemoryFence.class
        || getClass() == ConfirmingMemoryFence.class
        || getClass().getEnclosingClass() == ValidLeaderFaults.class;
  }

  @Override
  public void rehearse() throws InterruptedException {
    synchronized (storage) {
      requireRecordForClaim();
    }
  }

  /** Writes once the store has taken the request. */
  final void writeAfter(Future<?> taken, Claim writer, String effect) throws Exception {
    try {
      var _ = deadline(writer).await(taken);
    } catch (TimeoutException _) {
      throw Failure.of(FailureCode.OUTCOME_UNKNOWN, "no reply arrived").toException();
    }
    write(writer, effect);
  }

  WriteDeadline deadline(Claim writer) {
    return WriteDeadline.ofLease(writer.remaining());
  }

  final void writeCheckpoint(Leadership leader, String effect, Runnable callback) throws Exception {
    requireLeaseForCheckpoint(leader);
    writeAs(leader, effect, callback);
  }

  void requireLeaseForCheckpoint(Leadership leader) throws Exception {
    leader.requireValid();
  }

  void writeLosingTheReply(Claim writer, String effect) {
    write(writer, effect);
    throw Failure.of(FailureCode.OUTCOME_UNKNOWN, "the reply was lost").toException();
  }

  void claimLosingTheReply(Claim claim) throws InterruptedException {
    claim(claim);
    throw Failure.of(FailureCode.OUTCOME_UNKNOWN, "the reply was lost").toException();
  }

  void claimInSteps(Claim claim, Runnable betweenSteps) throws InterruptedException {
    betweenSteps.run();
    claim(claim);
    betweenSteps.run();
  }

  /** The race's control. */
  void writeInTwoSteps(Claim writer, String effect) {
    synchronized (storage) {
      check(writer);
    }
    LockSupport.parkNanos(2_000_000);
    synchronized (storage) {
      apply(effect);
    }
  }

  Duration raceLength() {
    return Duration.ofMillis(50);
  }

  void writeWithoutToken(String effect) {
    throw Failure.rejected("write without a token", effect, "one with a token").toException();
  }

  Step beginWrite(Claim writer, String effect) {
    Passed half = new Passed(effect);
    synchronized (storage) {
      check(writer);
      yieldToClaims();
      storage.passed.add(half);
    }
    return () -> finish(half);
  }

  void yieldToClaims() {
    if (waitingClaims > 0) {
      throw new IllegalStateException("a claim is waiting");
    }
  }

  /** That check is slow, so only the fault that it exists for opts in. */
  boolean hasBusyWriters() {
    return getClass() == MemoryFence.class;
  }

  private void finish(Passed half) {
    synchronized (storage) {
      if (!storage.passed.remove(half)) {
        throw new IllegalStateException("ended");
      }
      apply(half.effect());
      storage.notifyAll();
    }
  }

  void apply(String effect) {
    storage.effects.add(effect);
  }

  final void check(Claim writer) {
    requireRecordForWrite();
    requireSpaceForWrite(writer.space());
    if (admits(writer)) {
      return;
    }
    if (storage.token >= writer.token().value()) {
      throw staleWrite(writer).toException();
    }
    throw above(writer).toException();
  }

  boolean admits(Claim writer) {
    return FenceRule.admits(storage.token, storage.grant, writer.token(), writer.grant());
  }

  Failure staleWrite(Claim writer) {
    return Failure.staleToken("the fence", writer.token().value(), storage.token);
  }

  Failure staleClaim(Claim claim) {
    return Failure.staleToken("the fence", claim.token().value(), storage.token);
  }

  Failure above(Claim writer) {
    return Failure.of(
        FailureCode.LEADERSHIP_LOST, "the store was rolled back below " + writer.token());
  }

  void requireRecordForWrite() {
    if (storage.lost) {
      throw Failure.rejected("fence", "none", "one that was created").toException();
    }
  }

  void requireRecordForClaim() {
    requireRecordForWrite();
  }

  void requireSpaceForWrite(TokenSpace space) {
    requireSpace(space);
  }

  void requireSpace(TokenSpace space) {
    if (!space.equals(MemoryStorage.SPACE)) {
      throw Failure.rejected("space", space.toString(), MemoryStorage.SPACE.toString())
          .toException();
    }
  }

  boolean isHeldBy(Claim claim) {
    return FenceRule.admits(storage.token, storage.grant, claim.token(), claim.grant());
  }

  void repeat() {}

  void requireNewer(Claim claim) {
    if (claim.token().value() <= storage.token) {
      throw staleClaim(claim).toException();
    }
  }

  void requireTime(Claim claim) {
    if (claim.remaining().get().compareTo(Duration.ZERO) <= 0) {
      throw Failure.of(FailureCode.LEADERSHIP_LOST, "no time is left").toException();
    }
  }

  void awaitStorage(Claim claim) throws InterruptedException {
    while (storage.obstructed) {
      storage.wait(POLL_INTERVAL_MILLIS);
      requireTime(claim);
    }
  }

  void resolvePassedWrites(Claim claim) throws InterruptedException {
    requireTime(claim);
    if (policy == PassedWrites.ENDED) {
      abortPassedWrites();
    }
    while (!storage.passed.isEmpty()) {
      storage.wait(POLL_INTERVAL_MILLIS);
      requireTime(claim);
    }
    requireNewer(claim);
  }

  void abortPassedWrites() {
    storage.passed.clear();
    storage.notifyAll();
  }

  void raise(Claim claim) {
    storage.token = claim.token().value();
    storage.grant = claim.grant().toString();
  }
}
