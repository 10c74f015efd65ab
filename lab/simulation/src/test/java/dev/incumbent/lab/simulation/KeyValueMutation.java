package dev.incumbent.lab.simulation;

import dev.incumbent.core.machine.CoordinatorState;
import dev.incumbent.core.node.HostAction;
import dev.incumbent.core.node.HostEvent;
import dev.incumbent.core.protocol.ClientMessage;
import dev.incumbent.core.protocol.Command;
import dev.incumbent.core.protocol.LogEntry;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.protocol.OperationResult;
import dev.incumbent.core.protocol.ServerMessage;
import dev.incumbent.core.session.ClientAction;
import dev.incumbent.election.ElectionView;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.UnaryOperator;

/** Mutations that each break one guarantee of the cluster's key-value store. */
enum KeyValueMutation implements Mutation {
  /** S-3: a write from any leadership takes effect, as if the current leader had sent it. */
  WITHOUT_CHECK {
    @Override
    public LogEntry logEntry(long term, LogEntry entry, CoordinatorState state) {
      return mapPuts(entry, it -> withCurrentToken(it, state));
    }
  },

  /** S-8: a write is acknowledged on arrival. */
  IMMEDIATE_ACK {
    @Override
    public List<HostAction> nodeActions(HostEvent event, List<HostAction> actions) {
      List<HostAction> mutated = new ArrayList<>(actions);
      if (event instanceof HostEvent.Received received
          && received.message() instanceof ClientMessage.Request request
          && request.operation() instanceof Operation.Put) {
        mutated.add(
            new HostAction.Send(
                received.stream(),
                new ServerMessage.Response(
                    request.session(), request.sequence(), new OperationResult.Written(1))));
      }
      return mutated;
    }
  },

  /** S-8: an acknowledged write is lost. */
  WRITE_LOST {
    @Override
    public LogEntry logEntry(long term, LogEntry entry, CoordinatorState state) {
      return mapPuts(entry, KeyValueMutation::withOtherKey);
    }
  },

  /** S-9: a retried request takes effect again. */
  APPLIED_AGAIN {
    @Override
    public LogEntry logEntry(long term, LogEntry entry, CoordinatorState state) {
      return mapPuts(
          entry,
          it ->
              state.answered(it.session(), it.sequence()).isPresent()
                  ? new Command.Sequenced(
                      it.session(),
                      it.sequence() + SEQUENCE_OFFSET,
                      it.acknowledged(),
                      it.operation())
                  : it);
    }
  },

  /** S-10: a node answers from its local state, and reports the read as linearizable. */
  STALE_READ_CALLED_LINEARIZABLE {
    @Override
    public HostEvent nodeEvent(HostEvent event) {
      return event instanceof HostEvent.Received received
              && received.message() instanceof ClientMessage.Read read
          ? new HostEvent.Received(
              received.stream(), new ClientMessage.Read(read.id(), read.query(), true))
          : event;
    }

    @Override
    public List<HostAction> nodeActions(HostEvent event, List<HostAction> actions) {
      return actions.stream().map(KeyValueMutation::markLinearizable).toList();
    }
  },

  /** S-10: a stale read understates its age by half a second. */
  STALE_READ_UNDERSTATES_AGE {
    @Override
    public List<HostAction> nodeActions(HostEvent event, List<HostAction> actions) {
      return actions.stream().map(KeyValueMutation::understateAge).toList();
    }
  },

  /** A write with an unknown outcome is reported as rejected. */
  UNKNOWN_AS_REJECTION {
    @Override
    public List<ClientAction> clientActions(List<ClientAction> actions) {
      return actions.stream().map(KeyValueMutation::unknownAsRejection).toList();
    }
  };

  private static final long SEQUENCE_OFFSET = 1_000_000;

  private static LogEntry mapPuts(LogEntry entry, UnaryOperator<Command.Sequenced> change) {
    List<Command> commands =
        entry.commands().stream()
            .map(it ->
                it instanceof Command.Sequenced sequenced
                        && sequenced.operation() instanceof Operation.Put
                    ? change.apply(sequenced)
                    : it)
            .toList();
    return new LogEntry(entry.randomHigh(), entry.randomLow(), entry.submittedAtMillis(), commands);
  }

  private static Command.Sequenced withOperation(Command.Sequenced command, Operation operation) {
    return new Command.Sequenced(
        command.session(), command.sequence(), command.acknowledged(), operation);
  }

  private static Command.Sequenced withCurrentToken(
      Command.Sequenced command, CoordinatorState state) {
    Operation.Put put = (Operation.Put) command.operation();
    Optional<ElectionView.Holder> holder =
        state.election(put.election()).flatMap(ElectionView::holder);
    return holder
        .map(it ->
            withOperation(
                command,
                new Operation.Put(
                    put.election(),
                    it.token(),
                    it.grant(),
                    put.key(),
                    put.value(),
                    put.ifVersion())))
        .orElse(command);
  }

  private static Command.Sequenced withOtherKey(Command.Sequenced command) {
    Operation.Put put = (Operation.Put) command.operation();
    return withOperation(
        command,
        new Operation.Put(
            put.election(), put.token(), put.grant(), "lost", put.value(), put.ifVersion()));
  }

  private static HostAction markLinearizable(HostAction action) {
    return action instanceof HostAction.Send send
            && send.message() instanceof ServerMessage.ReadAnswer answer
        ? new HostAction.Send(
            send.stream(),
            new ServerMessage.ReadAnswer(
                answer.id(), answer.answer(), answer.index(), true, OptionalLong.empty()))
        : action;
  }

  private static HostAction understateAge(HostAction action) {
    return action instanceof HostAction.Send send
            && send.message() instanceof ServerMessage.ReadAnswer answer
            && answer.ageMillis().isPresent()
        ? new HostAction.Send(
            send.stream(),
            new ServerMessage.ReadAnswer(
                answer.id(),
                answer.answer(),
                answer.index(),
                false,
                OptionalLong.of(Math.max(0, answer.ageMillis().getAsLong() - 500))))
        : action;
  }

  private static ClientAction unknownAsRejection(ClientAction action) {
    if (action instanceof ClientAction.Fail fail) {
      return new ClientAction.Fail(fail.call(), asDefinite(fail.failure()));
    }
    return action instanceof ClientAction.Answer answer
            && answer.result() instanceof OperationResult.Failed failed
        ? new ClientAction.Answer(
            answer.call(), new OperationResult.Failed(asDefinite(failed.failure())))
        : action;
  }

  private static Failure asDefinite(Failure failure) {
    return failure.code() == FailureCode.OUTCOME_UNKNOWN
        ? Failure.of(FailureCode.UNAVAILABLE, failure.message())
        : failure;
  }
}
