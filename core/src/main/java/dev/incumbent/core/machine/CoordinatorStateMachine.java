package dev.incumbent.core.machine;

import dev.incumbent.core.machine.CampaignOperations.CandidacyOperations;
import dev.incumbent.core.protocol.Command;
import dev.incumbent.core.protocol.LogEntry;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.protocol.OperationResult;
import dev.incumbent.session.SessionId;
import java.util.ArrayList;
import java.util.List;

/**
 * The replicated state machine of the built-in cluster. It defines how each log command changes the
 * state.
 *
 * <p>Guarantees: S-1, S-3 (for its own key-value store), S-5 (for releases), S-9, C-1 (for its
 * history), L-4 and L-5 (for the choice of the next leader), lease rules 3 and 5, and the
 * predecessors required by <i>Promotion</i>. It is deterministic: the state depends only on the
 * log, and no decoded entry makes {@link #apply} throw.
 *
 * <p>Not guaranteed: anything that requires a clock. The session host decides which sessions and
 * leaderships have timed out, and submits that as a command.
 *
 * <p>Not thread-safe. The states that it returns are immutable.
 */
public final class CoordinatorStateMachine {

  /**
   * The state after the last entry or restore. It is replaced only when a whole entry has been
   * applied, so no reader sees part of one.
   */
  private CoordinatorState state;

  /**
   * @param config must be the same on all nodes of the cluster
   */
  public CoordinatorStateMachine(StateConfig config) {
    this.state = CoordinatorState.empty(config);
  }

  /** The state after the last entry applied. */
  public CoordinatorState state() {
    return state;
  }

  /** Replaces the state with one read from a snapshot under the same configuration. */
  public void restore(CoordinatorState snapshot) {
    state = snapshot;
  }

  /**
   * Applies one entry.
   *
   * @param term the entry's term, at least that of the previous entry
   * @param index the entry's index, larger than that of the previous entry
   * @throws IllegalArgumentException if the entry is out of order, so that the log does not match
   *     the state
   */
  public ApplyResult apply(long term, long index, LogEntry entry) {
    if (term < state.term() || index <= state.index()) {
      throw new IllegalArgumentException(
          "the entry with term "
              + term
              + " and index "
              + index
              + " is out of order: expected at least term "
              + state.term()
              + " and index "
              + (state.index() + 1));
    }
    StateTransaction transaction = new StateTransaction(state, term, index, entry);
    CommandRules commands = new CommandRules(transaction, OperatorActs.Repetition.IGNORED);
    List<OperationResult> results = new ArrayList<>(entry.commands().size());
    for (Command command : entry.commands()) {
      results.add(commands.apply(command));
    }
    state = transaction.toState();
    return transaction.toApplied(results);
  }

  /** Dispatches each command and operation to its implementation. */
  static final class CommandRules implements Command.Cases<OperationResult> {
    private final SessionOperations sessions;
    private final CampaignOperations campaigns;
    private final HolderOperations holders;
    private final KeyValues keyValues;
    private final DelayExpiry delays;
    private final TokenFloor floor;
    private final OperatorActs operators;
    private final CandidacyOperations candidacies;

    CommandRules(StateTransaction transaction, OperatorActs.Repetition repeatedPause) {
      Leaderships leaderships = new Leaderships(transaction);
      this.sessions = new SessionOperations(transaction, leaderships);
      this.campaigns = new CampaignOperations(transaction, leaderships);
      this.holders = new HolderOperations(transaction, leaderships);
      this.keyValues = new KeyValues(transaction);
      this.delays = new DelayExpiry(transaction, leaderships);
      this.floor = new TokenFloor(transaction, leaderships);
      this.operators = new OperatorActs(transaction, leaderships, floor, repeatedPause);
      this.candidacies = new CandidacyOperations(transaction, leaderships);
    }

    OperationResult apply(Command command) {
      return command.match(this);
    }

    @Override
    public OperationResult noop(Command.Noop command) {
      return new OperationResult.Done();
    }

    @Override
    public OperationResult openSession(Command.OpenSession command) {
      return sessions.open(command);
    }

    @Override
    public OperationResult closeSession(Command.CloseSession command) {
      return sessions.close(command);
    }

    @Override
    public OperationResult expireSession(Command.ExpireSession command) {
      sessions.expire(command);
      return new OperationResult.Done();
    }

    @Override
    public OperationResult sessionPresent(Command.SessionPresent command) {
      sessions.present(command);
      return new OperationResult.Done();
    }

    @Override
    public OperationResult endLeadership(Command.EndLeadership command) {
      holders.end(command);
      return new OperationResult.Done();
    }

    @Override
    public OperationResult elapsed(Command.Elapsed command) {
      delays.elapsed(command);
      return new OperationResult.Done();
    }

    @Override
    public OperationResult sequenced(Command.Sequenced command) {
      return sessions.once(command, new OfSession(command.session()));
    }

    /** The operations of one session. */
    private final class OfSession implements Operation.Cases<OperationResult> {
      private final SessionId session;

      OfSession(SessionId session) {
        this.session = session;
      }

      @Override
      public OperationResult campaign(Operation.Campaign operation) {
        return campaigns.campaign(session, operation);
      }

      @Override
      public OperationResult cancel(Operation.Cancel operation) {
        return campaigns.cancel(session, operation);
      }

      @Override
      public OperationResult release(Operation.Release operation) {
        return holders.release(session, operation);
      }

      @Override
      public OperationResult reportPromoted(Operation.ReportPromoted operation) {
        return holders.reportPromoted(session, operation);
      }

      @Override
      public OperationResult abandon(Operation.Abandon operation) {
        return holders.abandon(session, operation);
      }

      @Override
      public OperationResult raiseFloor(Operation.RaiseFloor operation) {
        return floor.raise(session, operation);
      }

      @Override
      public OperationResult operate(Operation.Operate operation) {
        return operators.operate(session, operation);
      }

      @Override
      public OperationResult requestHandover(Operation.RequestHandover operation) {
        return campaigns.requestHandover(operation);
      }

      @Override
      public OperationResult revoke(Operation.Revoke operation) {
        OperationResult result = holders.revoke(operation);
        if (result instanceof OperationResult.Noted) {
          operators.noteRevoked(session, operation);
        }
        return result;
      }

      @Override
      public OperationResult put(Operation.Put operation) {
        return keyValues.put(operation);
      }

      @Override
      public OperationResult delete(Operation.Delete operation) {
        return keyValues.delete(operation);
      }

      @Override
      public OperationResult prefer(Operation.Prefer operation) {
        return candidacies.prefer(session, operation);
      }

      @Override
      public OperationResult updateMetadata(Operation.UpdateMetadata operation) {
        return candidacies.updateMetadata(session, operation);
      }

      @Override
      public OperationResult recordRun(Operation.RecordRun operation) {
        return holders.recordRun(session, operation);
      }

      @Override
      public OperationResult remove(Operation.Remove operation) {
        return operators.remove(operation.election());
      }
    }
  }
}
