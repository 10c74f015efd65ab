package dev.incumbent.lab.simulation.check;

import dev.incumbent.core.machine.RecordState;
import dev.incumbent.core.protocol.ClientMessage;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.protocol.OperationResult;
import dev.incumbent.core.protocol.ServerMessage;
import dev.incumbent.error.FailureCode;
import dev.incumbent.lab.simulation.Exercised;
import dev.incumbent.lab.simulation.Tally;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * Checks I4 for one process on a store: a request that is acknowledged was written to the record,
 * and one that is definitely rejected was not.
 */
public final class ReplyCheck {
  private static final class TrackedRequest {
    private final ClientMessage.Request request;
    private boolean written;
    private boolean rolledBack;
    private boolean postponed;

    TrackedRequest(ClientMessage.Request request) {
      this.request = request;
    }

    /**
     * The client sends such a request again under a new number, which would apply it twice. A
     * single attempt to lead is exempt: its unreported grant is ended first, or the next attempt is
     * a duplicate.
     */
    void checkPostponed() {
      boolean isAttempt = request.operation() instanceof Operation.Campaign it && it.onlyIfVacant();
      if (postponed && written && !rolledBack && !isAttempt) {
        throw new ViolationException("I4", request + " is postponed and was written");
      }
    }
  }

  private final Tally tally;
  private final TreeMap<Long, TrackedRequest> requests = new TreeMap<>();

  public ReplyCheck(Tally tally) {
    this.tally = tally;
  }

  public void onRequest(ClientMessage.Request request) {
    TrackedRequest previous = requests.get(request.sequence());
    if (previous == null || !previous.request.session().equals(request.session())) {
      requests.put(request.sequence(), new TrackedRequest(request));
    }
  }

  /** Records that a write of this process took effect. Returns the requests that are new in it. */
  List<Operation> onWrite(RecordState after) {
    List<Operation> applied = new ArrayList<>();
    for (TrackedRequest tracked : requests.values()) {
      ClientMessage.Request request = tracked.request;
      if (!tracked.written && !isUnknown(after.answerTo(request.session(), request.sequence()))) {
        tracked.written = true;
        tracked.checkPostponed();
        applied.add(request.operation());
      }
    }
    return applied;
  }

  private static boolean isUnknown(OperationResult result) {
    return result instanceof OperationResult.Failed failed
        && failed.failure().code() == FailureCode.OUTCOME_UNKNOWN;
  }

  public void onResponse(ServerMessage.Response response) {
    TrackedRequest tracked = requests.get(response.sequence());
    if (tracked != null
        && response.result() instanceof OperationResult.Failed failed
        && failed.isPostponement()) {
      tracked.postponed = true;
      tracked.checkPostponed();
    }
    if (response.result().equals(OperationResult.Failed.WATCHING)) {
      tally.count(Exercised.DEAD_HOLDER_WATCHED);
    }
    boolean succeeded = !(response.result() instanceof OperationResult.Failed);
    if (tracked != null && succeeded && !tracked.written && !tracked.rolledBack) {
      throw new ViolationException(
          "I4", tracked.request + " is answered as done and was not written");
    }
    if (tracked != null
        && succeeded
        && tracked.request.operation() instanceof Operation.RaiseFloor) {
      tally.count(Exercised.FLOOR_RAISED);
    }
  }

  public void onRefusal(ServerMessage.RequestRefused refused) {
    TrackedRequest tracked = requests.get(refused.sequence());
    if (tracked != null && tracked.written && !tracked.rolledBack) {
      throw new ViolationException("I4", tracked.request + " is refused and was written");
    }
  }

  /** A record was rolled back, so earlier writes may be gone. */
  void onRollback() {
    requests.values().forEach(tracked -> tracked.rolledBack = true);
  }
}
