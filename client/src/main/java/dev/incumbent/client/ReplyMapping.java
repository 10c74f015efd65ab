package dev.incumbent.client;

import dev.incumbent.core.protocol.Answer;
import dev.incumbent.core.protocol.OperationResult;
import dev.incumbent.core.protocol.Query;
import dev.incumbent.core.protocol.ServerMessage;
import dev.incumbent.election.Elections;
import dev.incumbent.election.FencedStore;
import dev.incumbent.election.Freshness;
import dev.incumbent.election.Read;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.session.NodeView;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Converts protocol replies into the results that callers expect.
 *
 * <p>A reply whose type does not match the request is reported as a fault of the node.
 */
final class ReplyMapping {
  private ReplyMapping() {}

  static CompletableFuture<ServerMessage.ReadAnswer> ask(
      SessionClient client, Query query, Freshness freshness) {
    return client.ask(query, freshness == Freshness.STALE, Optional.empty());
  }

  static <T> Read<T> read(ServerMessage.ReadAnswer answer, T value) {
    return new Read<>(value, answer.index(), answer.linearizable(), answer.ageMillis());
  }

  static Elections.Page page(ServerMessage.ReadAnswer answer) {
    if (!(answer.answer() instanceof Answer.Elections elections)
        || elections.views().size() != elections.leaseLeftMillis().size()) {
      throw unexpected(answer.answer());
    }
    List<Elections.Listed> listed = new ArrayList<>();
    for (int i = 0; i < elections.views().size(); i++) {
      Answer.Liveness liveness =
          elections.liveness().isEmpty() ? Answer.Liveness.UNKNOWN : elections.liveness().get(i);
      listed.add(
          new Elections.Listed(
              elections.views().get(i),
              elections.leaseLeftMillis().get(i),
              liveness.renewalAgeMillis(),
              liveness.stalled()));
    }
    return new Elections.Page(listed, elections.more(), elections.unreadable());
  }

  static Optional<FencedStore.Stored> value(Answer answer) {
    if (!(answer instanceof Answer.Value value)) {
      throw unexpected(answer);
    }
    return value
        .stored()
        .map(s -> new FencedStore.Stored(s.value(), s.version(), s.election(), s.token()));
  }

  static void requirePiece(Answer answer) {
    if (!(answer instanceof Answer.Piece)) {
      throw unexpected(answer);
    }
  }

  static NodeView status(Answer answer) {
    if (!(answer instanceof Answer.Status status)) {
      throw unexpected(answer);
    }
    return status.node();
  }

  static FencingToken noted(OperationResult result) {
    if (!(result instanceof OperationResult.Noted noted)) {
      throw unexpected(result);
    }
    return noted.token();
  }

  static long version(OperationResult result) {
    if (!(result instanceof OperationResult.Written written)) {
      throw unexpected(result);
    }
    return written.version();
  }

  private static IncumbentException unexpected(Object answer) {
    return new IncumbentException(
        Failure.of(
            FailureCode.OUTCOME_UNKNOWN,
            "the node sent an unexpected reply: " + answer.getClass().getSimpleName()));
  }
}
