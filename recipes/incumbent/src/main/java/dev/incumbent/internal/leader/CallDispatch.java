package dev.incumbent.internal.leader;

import dev.incumbent.election.Leadership;
import dev.incumbent.election.internal.WatchedLeadership;
import dev.incumbent.election.internal.lineage.LeadershipFrame;
import dev.incumbent.election.internal.lineage.LeadershipScope;
import dev.incumbent.election.internal.lineage.Lineage;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.LeadershipLostException;
import dev.incumbent.fencing.internal.RejectedWrites;
import dev.incumbent.internal.Misuses;
import dev.incumbent.internal.leader.LeaderCall.Origin;
import dev.incumbent.internal.leader.LeaderOnlyMethod.CatchUp;
import dev.incumbent.internal.leader.LeaderOnlyMethod.Schedule;
import java.lang.System.Logger.Level;
import java.lang.reflect.Array;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Runs one call of a method under its leadership, or skips it and keeps it for a later one. */
record CallDispatch(
    LeaderFramework framework,
    Misuses misuses,
    ElectionCandidate candidate,
    LeaderOnlyMethod method,
    LeaderCall call) {
  private static final String ON_STANDBY =
      "%s did not run: this replica is not the leader of election '%s'. Call it on the leader.";
  private static final String FROM_REQUEST =
      "%s did not run for a request: this replica is not the leader of election '%s'. Send the request to the leader, or set broadcast = true if the call may be skipped.";
  private static final String FOREIGN_CALL =
      "%s is called by the work of another election, and does not run if another replica leads '%s'. Use one election for both, or call a method without @LeaderOnly.";
  private static final String FOREIGN_SKIP =
      "A call of %s by the work of another election did not run, because this replica does not lead '%s'. Use one election for both, or call a method without @LeaderOnly.";
  private static final String NOT_STOPPED =
      "%s has returned without reading its stop signal, and is not called again. If it should be, end its loop on the stop signal of CurrentLeadership.find(), outside any lock.";
  private static final String STOPPED =
      "%s has ended after its stop signal, and is called again when this replica is next elected.";

  @Nullable Object run(WorkWatch watch) throws Exception {
    Optional<Leadership> own = method.findOwnLeadership();
    if (own.isPresent()) {
      candidate.skippedCalls().forget(call.bean(), method);
      return runNested(own.get()).orElse(null);
    }
    boolean isForeign = warnOfForeignCall();
    candidate.skippedCalls().awaitTurn(call.bean(), method);
    MethodCalls calls = watch.calls(candidate, method);
    Optional<Leadership> leadership = candidate.awaitLeadership(method);
    // A call that the leadership rejects would make its bound listeners return their messages.
    if (leadership.isPresent() && leadership.get().stopSignal().cause().isEmpty()) {
      Leadership held = leadership.get();
      Leadership view = method.isCalledOnce() ? new WatchedLeadership(held) : held;
      Runnable recordTick = () -> candidate.ticks().beforeCall(call.bean(), method, held);
      boolean isStopped = false;
      try {
        Optional<Object> result =
            calls.track(method.name(), held, () -> call.proceedUnder(view, recordTick));
        isStopped = view instanceof WatchedLeadership watched && watched.hasSeenStop();
        calls.clearError();
        candidate.succeeded(method);
        return result.orElse(null);
      } catch (Exception | Error e) {
        if (call.hasBegun() || !(e instanceof LeadershipLostException)) {
          candidate.failed(method, held);
          isStopped = method.isCalledOnce() && held.stopSignal().isSet();
          if (!(isStopped && e instanceof Exception && mayFailTheStart())) {
            throw e;
          }
          misuses.log().log(Level.WARNING, method.name() + " has failed after its stop signal", e);
          return defaultValue();
        }
      } finally {
        afterCall(held, isStopped);
      }
    }
    calls.clearError();
    if (isForeign && method.isSkipped()) {
      rejectForeignSkip();
    }
    skip(leadership);
    return defaultValue();
  }

  /** Runs even after the stop signal, so that work that has begun can finish as a whole. */
  private Optional<Object> runNested(Leadership leadership) throws Exception {
    LeadershipFrame caller = LeadershipFrame.innermost();
    try {
      // Counts the call, which can be on another thread than the job that started it.
      // After the stop signal it is not tried, because the rejection would count as lost work.
      if (leadership.stopSignal().cause().isEmpty()) {
        return leadership.call(() -> LeadershipScope.keepingLock(caller, call::proceed));
      }
    } catch (LeadershipLostException e) {
      if (call.hasBegun()) {
        throw e;
      }
    }
    leadership.requireValid();
    return call.proceed();
  }

  /**
   * Returns whether the caller is another election's work. Its call runs only while one replica
   * leads both. A listener gets the events of all elections, and may rely on being skipped.
   */
  private boolean warnOfForeignCall() {
    boolean isForeign = LeadershipFrame.findBeyondLocks().isPresent() && !call.isStartListener();
    if (isForeign) {
      misuses.warnOnce(FOREIGN_CALL.formatted(method.name(), method.election()));
    }
    return isForeign;
  }

  /**
   * The leader of a scheduled or broadcast method gets a call of its own. The publisher of an event
   * does not know its listeners, and a leadership's listener gets the events of all elections.
   */
  private void rejectForeignSkip() {
    if (method.schedule() != Schedule.NONE || call.isBroadcast()) {
      return;
    }
    String message = FOREIGN_SKIP.formatted(method.name(), method.election());
    // A framework only logs the errors of some callers.
    misuses.report(method.election(), message);
    if (!call.isEventListener() && !LeaderEngine.isInListener()) {
      throw framework.notLeading(message);
    }
  }

  private void afterCall(Leadership held, boolean isStopped) {
    if (isStopped) {
      callAgain(held);
    } else if (call.hasBegun() && method.isCalledOnce()) {
      candidate.skippedCalls().finished(call.bean(), method);
      if (held.stopSignal().isSet() && !framework.isClosing()) {
        misuses.warnOnce(NOT_STOPPED.formatted(method.name()));
      }
    }
  }

  /** A replica that has lost the election continues its start as a standby. */
  private boolean mayFailTheStart() {
    return method.isSkipped() && candidate.isStartupThread() && !framework.isClosing();
  }

  /** The framework calls such a method only once, so the next leadership has to. */
  private void callAgain(Leadership stopped) {
    candidate.skippedCalls().keepStopped(call.bean(), method, call.again());
    if (!framework.isClosing()) {
      misuses.log().log(Level.INFO, STOPPED.formatted(method.name()));
      framework.keepAliveForStoppedCalls();
    }
    candidate.catchUpUnless(Optional.of(stopped));
  }

  private void skip(Optional<Leadership> leadership) {
    boolean isLost = method.schedule() == Schedule.NONE && !call.isBroadcast();
    if (isLost && Lineage.current().leaderships().stream().anyMatch(method::isOwn)) {
      // The caller may be a bound listener that is draining, whose message the successor needs.
      Failure skipped = Failure.of(FailureCode.LEADERSHIP_LOST, onStandby());
      var _ = RejectedWrites.note(skipped.toException());
    }
    if (!method.isSkipped()) {
      throw framework.notLeading(onStandby());
    }
    if (isLost) {
      rejectSkipInRequest();
    }
    candidate.skipped(method, call.isEventListener());
    if (candidate.keepsSkippedCalls()) {
      if (method.catchUp() != CatchUp.NEVER) {
        candidate.skippedCalls().keep(call.bean(), method, call.again());
        candidate.catchUpUnless(leadership);
      } else if (candidate.ticks().keep(call.bean(), method, call.again())) {
        candidate.catchUpUnless(leadership);
      }
    }
  }

  private String onStandby() {
    return ON_STANDBY.formatted(method.name(), method.election());
  }

  /** A listener's exception would fail the event's publisher, which does not know it. */
  private void rejectSkipInRequest() {
    Origin origin = call.origin();
    if (origin == Origin.OTHER) {
      return;
    }
    String message = FROM_REQUEST.formatted(method.name(), method.election());
    if (origin == Origin.REQUEST && !call.isEventListener()) {
      throw framework.notLeading(message);
    }
    misuses.report(method.election(), message);
  }

  /** A proxy must not return null for a primitive. */
  private @Nullable Object defaultValue() {
    Class<?> returned = call.target().getReturnType();
    return returned.isPrimitive() && returned != void.class
        ? Array.get(Array.newInstance(returned, 1), 0)
        : null;
  }
}
