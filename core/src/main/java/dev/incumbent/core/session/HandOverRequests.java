package dev.incumbent.core.session;

import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.protocol.OperationResult;
import dev.incumbent.core.protocol.SessionEvent;
import dev.incumbent.election.CandidateName;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/**
 * The holder's own handover requests. The coordinator resolves the successor's name and then asks
 * the holder to hand over, just as for an operator, so all handovers follow one path and one order.
 * Not thread-safe.
 */
final class HandOverRequests {
  private final CandidacyContext context;
  private final SessionEvent.Granted grant;

  /**
   * The user's calls whose request the coordinator has accepted. They complete only when the
   * leadership ends, because only its end reason shows whether it was handed over.
   */
  private final List<Long> accepted = new ArrayList<>();

  /** The calls whose delay is still running. Each has a timer, and has sent nothing. */
  private final TreeSet<Long> scheduled = new TreeSet<>();

  /**
   * Whether {@link #leadershipEnded} has completed the calls. A later acceptance fails as unknown,
   * because nothing else would complete its call.
   */
  private boolean hasEnded;

  HandOverRequests(CandidacyContext context, SessionEvent.Granted grant) {
    this.context = context;
    this.grant = grant;
  }

  /** Requests the hand-over after a delay, unless the leadership has ended by then. */
  void ask(long call, CandidateName to, long delayNanos) {
    if (delayNanos == 0) {
      ask(call, to);
      return;
    }
    scheduled.add(call);
    context
        .step()
        .after(
            timer(call),
            delayNanos,
            () -> {
              scheduled.remove(call);
              ask(call, to);
            });
  }

  /**
   * Requests the hand-over. The call completes when the leadership is released or the request
   * fails.
   */
  private void ask(long call, CandidateName to) {
    context.submitForUser(
        new Operation.RequestHandover(grant.election(), to), new HandOverAnswer(call));
  }

  /** Completes all pending calls, and cancels the delayed requests. */
  void leadershipEnded(boolean handedOver) {
    hasEnded = true;
    for (long call : accepted) {
      context
          .step()
          .act(
              handedOver
                  ? new ClientAction.Answer(call, new OperationResult.Noted(grant.token()))
                  : new ClientAction.Fail(call, endedBefore()));
    }
    accepted.clear();
    for (long call : scheduled) {
      context.step().timers().cancel(timer(call));
      context.step().act(new ClientAction.Fail(call, endedBefore()));
    }
    scheduled.clear();
  }

  private static ClientTimers.Key timer(long call) {
    return new ClientTimers.Key(ClientTimers.Kind.HANDOVER, call);
  }

  /** The failure for a candidate that has no leadership to hand over. */
  static Failure notLed(Operation.Campaign campaign) {
    return Failure.of(
        FailureCode.LEADERSHIP_LOST,
        "candidate "
            + campaign.candidate()
            + " is not the leader of election "
            + campaign.election());
  }

  private Failure endedBefore() {
    return Failure.of(
        FailureCode.LEADERSHIP_LOST,
        "leadership " + grant.token() + " ended before it was handed over");
  }

  /** The request names no token, so it applies to whichever leadership it finds. */
  private Failure acceptedLate() {
    String why =
        "leadership %s ended before the reply arrived, so the hand-over may have stopped a later"
            + " leader. Check which candidate leads before you try again";
    return Failure.of(FailureCode.OUTCOME_UNKNOWN, why.formatted(grant.token()));
  }

  private final class HandOverAnswer implements PendingRequest.Sink {
    private final long call;

    HandOverAnswer(long call) {
      this.call = call;
    }

    @Override
    public void answered(OperationResult result) {
      if (result instanceof OperationResult.Failed failed) {
        failed(failed.failure());
      } else if (hasEnded || !result.equals(new OperationResult.Noted(grant.token()))) {
        failed(acceptedLate());
      } else {
        accepted.add(call);
      }
    }

    @Override
    public void failed(Failure why) {
      context.step().act(new ClientAction.Fail(call, why));
    }
  }
}
