package dev.incumbent.lab.simulation.check;

import dev.incumbent.core.machine.RecordEntry;
import dev.incumbent.core.machine.RecordState;
import dev.incumbent.core.protocol.ClientMessage;
import dev.incumbent.core.protocol.Command;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.protocol.OperationResult;
import dev.incumbent.core.protocol.ServerMessage;
import dev.incumbent.election.ElectionName;
import dev.incumbent.error.FailureCode;
import dev.incumbent.lab.simulation.Exercised;
import dev.incumbent.lab.simulation.Tally;
import dev.incumbent.session.SessionId;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Checks I4 for one process on a store: a request that is acknowledged was written to the record,
 * and one that is definitely rejected was not.
 *
 * <p>The one exception is a preference, unless reads can be stale. It needs no write if the store
 * showed the process a record, after the request arrived, in which it has that very result and
 * changes nothing.
 */
public final class ReplyCheck {
  private static final class TrackedRequest {
    private final ClientMessage.Request request;
    private boolean written;
    private boolean rolledBack;
    private boolean postponed;

    /** The results that a preference may have without a write. */
    private final Set<OperationResult> unwrittenResults = new HashSet<>();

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

  /** The preferences without a reply. Always empty if reads can be stale. */
  private final List<TrackedRequest> preferences = new ArrayList<>();

  private final boolean staleReads;

  public ReplyCheck(Tally tally, boolean staleReads) {
    this.tally = tally;
    this.staleReads = staleReads;
  }

  public void onRequest(ClientMessage.Request request) {
    TrackedRequest previous = requests.get(request.sequence());
    if (previous == null || !previous.request.session().equals(request.session())) {
      TrackedRequest tracked = new TrackedRequest(request);
      preferences.remove(previous);
      requests.put(request.sequence(), tracked);
      if (request.operation() instanceof Operation.Prefer && !staleReads) {
        preferences.add(tracked);
      }
    }
  }

  /** Records what the store shows to a call of this process, at the instant that it executes. */
  public void onShown(ElectionName name, Supplier<RecordState> shown) {
    for (TrackedRequest tracked : preferences) {
      if (tracked.request.operation() instanceof Operation.Prefer it
          && it.election().equals(name)) {
        resultWithoutChange(tracked.request, shown.get()).ifPresent(tracked.unwrittenResults::add);
      }
    }
  }

  private static Optional<OperationResult> resultWithoutChange(
      ClientMessage.Request request, RecordState state) {
    SessionId session = request.session();
    var writer = new RecordEntry.Writer(session, 5_000, "check", 0, Map.of());
    List<Command> asked =
        List.of(
            new Command.Sequenced(
                session, request.sequence(), request.acknowledged(), request.operation()));
    var write = state.apply(new RecordEntry(writer, 0, 0, 0, false, List.of(), List.of(), asked));
    boolean isSame =
        state.lease().stream()
            .allMatch(it -> state.heldBy(it.session()).equals(write.after().heldBy(it.session())));
    return Optional.of(write.results().getFirst()).filter(_ -> isSame);
  }

  /** Records that a write of this process took effect. Returns the requests that are new in it. */
  List<Operation> onWrite(RecordState after) {
    onShown(after.name(), () -> after);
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
    preferences.remove(tracked);
    if (tracked != null
        && succeeded
        && !tracked.written
        && !tracked.rolledBack
        && !tracked.unwrittenResults.contains(response.result())) {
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
