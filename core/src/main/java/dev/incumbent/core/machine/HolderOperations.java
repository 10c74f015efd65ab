package dev.incumbent.core.machine;

import dev.incumbent.core.machine.Leaderships.LeadershipEnd;
import dev.incumbent.core.protocol.Command;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.protocol.OperationResult;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.Revocation;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.session.SessionId;
import java.util.Optional;

/**
 * The operations that address a leadership by its token. This class checks their preconditions and
 * selects the transition in {@link Leaderships}.
 *
 * <p>Guarantees: S-5 (each operation names its token and has no effect if another token is
 * current), and lease rule 3 (an end decided by the coordinator has no effect in an entry of
 * another term). Only the session that holds the leadership can release it, report its promotion or
 * abandon it.
 */
final class HolderOperations {
  private final StateTransaction transaction;
  private final Leaderships leaderships;

  HolderOperations(StateTransaction transaction, Leaderships leaderships) {
    this.transaction = transaction;
    this.leaderships = leaderships;
  }

  OperationResult release(SessionId id, Operation.Release release) {
    Optional<ElectionRecord> election = transaction.election(release.election());
    Optional<Grant> current = election.flatMap(e -> e.holderWith(release.token()));
    if (current.isEmpty()) {
      return new OperationResult.Done();
    }
    Grant grant = current.get();
    if (!grant.session().equals(id)) {
      return heldByAnother(grant);
    }
    if (release.reason() == EndReason.ABANDONED && grant.withdrawal().isEmpty()) {
      return RefusedResults.rejected(
          "release reason",
          "ABANDONED",
          "another reason, because the leadership was not withdrawn");
    }
    leaderships.end(election.orElseThrow(), grant, LeadershipEnd.released(grant, release));
    if (release.successor().isPresent()) {
      leaderships.grantNext(release.election(), release.successor().get());
    } else {
      leaderships.grantNext(release.election());
    }
    return new OperationResult.Done();
  }

  OperationResult reportPromoted(SessionId id, Operation.ReportPromoted report) {
    Optional<ElectionRecord> election = transaction.election(report.election());
    Optional<Grant> current = election.flatMap(e -> e.holderWith(report.token()));
    if (current.isEmpty()) {
      return lost(report.election(), report.token());
    }
    Grant grant = current.get();
    if (!grant.session().equals(id)) {
      return heldByAnother(grant);
    }
    if (!grant.promoted()) {
      leaderships.promote(election.orElseThrow(), grant);
    }
    return new OperationResult.Done();
  }

  /** Records a completed run. Only the current holder can, not a stale leader (S-5). */
  OperationResult recordRun(SessionId id, Operation.RecordRun run) {
    Optional<ElectionRecord> election = transaction.election(run.election());
    Optional<Grant> current = election.flatMap(e -> e.holderWith(run.token()));
    if (current.isEmpty()) {
      return lost(run.election(), run.token());
    }
    if (!current.get().session().equals(id)) {
      return heldByAnother(current.get());
    }
    ElectionRecord held = election.orElseThrow();
    ElectionView.Run completed = new ElectionView.Run(run.token(), run.beganAtMillis());
    transaction.put(held.withConditions(held.conditions().withRun(completed)));
    return new OperationResult.Done();
  }

  OperationResult abandon(SessionId id, Operation.Abandon abandon) {
    Optional<ElectionRecord> election = transaction.election(abandon.election());
    Optional<Grant> current = election.flatMap(e -> e.holderWith(abandon.token()));
    if (current.isEmpty()) {
      return new OperationResult.Done();
    }
    Grant grant = current.get();
    if (!grant.session().equals(id)) {
      return heldByAnother(grant);
    }
    if (grant.withdrawal().isEmpty()) {
      leaderships.withdraw(election.orElseThrow(), grant, EndReason.ABANDONED);
    }
    return new OperationResult.Done();
  }

  OperationResult revoke(Operation.Revoke revoke) {
    Optional<ElectionRecord> election = transaction.election(revoke.election());
    Optional<Grant> current = election.flatMap(e -> e.holderWith(revoke.token()));
    if (current.isEmpty()) {
      String allowed =
          election
              .flatMap(ElectionRecord::holder)
              .map(holder -> holder.token().toString())
              .orElse("none, because the election has no leader");
      return RefusedResults.notFound(
          "leadership of election '" + revoke.election() + "' with token",
          revoke.token().toString(),
          allowed);
    }
    Grant grant = current.get();
    if (grant.candidate().revocation() == Revocation.ON_SUSPICION) {
      leaderships.end(election.orElseThrow(), grant, LeadershipEnd.decided(EndReason.REVOKED));
      leaderships.grantNext(revoke.election());
    } else if (grant.withdrawal().isEmpty()) {
      leaderships.withdraw(election.orElseThrow(), grant, EndReason.REVOKED);
    }
    return new OperationResult.Noted(grant.token());
  }

  /**
   * Ends a leadership by the coordinator's decision. {@link Leaderships} lists when that applies.
   */
  void end(Command.EndLeadership command) {
    Optional<ElectionRecord> election = transaction.election(command.election());
    Optional<Grant> current = election.flatMap(e -> e.holderWith(command.token()));
    if (current.isPresent() && command.term() == transaction.term()) {
      Grant grant = current.get();
      Optional<EndReason> reason = endedFor(grant, command.reason());
      if (reason.isPresent()) {
        leaderships.end(election.orElseThrow(), grant, LeadershipEnd.decided(reason.get()));
        leaderships.grantNext(command.election());
      }
    }
  }

  private static Optional<EndReason> endedFor(Grant grant, EndReason decided) {
    return switch (decided) {
      case CRASHED, SILENT ->
          grant.candidate().revocation() == Revocation.ON_SUSPICION
              ? Optional.of(decided)
              : Optional.empty();
      case REVOKED, ABANDONED -> grant.withdrawal().map(Grant.Withdrawal::reason);
      case RESIGNED,
          HANDED_OVER,
          CLOSED,
          PROMOTION_FAILED,
          EXPIRED,
          LOST,
          UNHEALTHY,
          RESTORED,
          CONFIRMED_DEAD ->
          Optional.empty();
    };
  }

  static OperationResult heldByAnother(Grant grant) {
    return RefusedResults.rejected(
        "token",
        grant.token().toString(),
        "a request from session " + grant.session() + ", which holds the leadership");
  }

  static OperationResult lost(ElectionName election, FencingToken token) {
    return RefusedResults.failed(
        new Failure(
            FailureCode.LEADERSHIP_LOST,
            "the leadership of election '" + election + "' with token " + token + " has ended",
            token.toString(),
            ""));
  }
}
