package dev.incumbent.core.machine;

import dev.incumbent.core.machine.Leaderships.LeadershipEnd;
import dev.incumbent.core.protocol.Delay;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.protocol.OperationResult;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.OperatorAct;
import dev.incumbent.error.Failure;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.session.SessionId;
import java.util.Optional;

/**
 * Raises the token floor, which moves the coordinator's counter above a token that a fence has
 * already seen (S-1).
 *
 * <p>A holder can raise it by at most {@link #MAX_RAISE}, and {@link #MAX_RAISES} times per hour
 * and election. A raise counts until its one-hour {@link Delay} has passed, which a change of Raft
 * leader never shortens. A raise beyond these limits is {@code REJECTED} before it is logged. An
 * operator should then check whether two clusters share one id, and raise the floor with a command,
 * which has no such limits.
 *
 * <p>No raise uses up more than half of the remaining tokens, unless an operator forces it.
 */
final class TokenFloor {
  /** The maximum size of one raise. */
  static final long MAX_RAISE = 1L << 32;

  /** The maximum number of raises per election and hour. */
  static final int MAX_RAISES = 3;

  /** How long a raise counts towards that limit. */
  static final long RAISE_COUNTS_MILLIS = 3_600_000;

  private final StateTransaction transaction;
  private final Leaderships leaderships;

  TokenFloor(StateTransaction transaction, Leaderships leaderships) {
    this.transaction = transaction;
    this.leaderships = leaderships;
  }

  /** Why a holder's raise exceeds a limit, if it does. */
  static Optional<Failure> refusal(
      StateTables tables, StateTables.Totals totals, Operation.RaiseFloor raise) {
    long highest = Math.min(totals.lastToken() + MAX_RAISE, FencingToken.MAX_VALUE - 1);
    if (raise.refused() < raise.token().value() || raise.refused() > highest) {
      return Optional.of(
          Failure.rejected(
              "floor of election '" + raise.election() + "'",
              Long.toString(raise.refused()),
              raise.token() + " to " + highest + "; only an operator can raise it further"));
    }
    int raises =
        tables.election(raise.election()).map(e -> e.conditions().raises().size()).orElse(0);
    return raises < MAX_RAISES
        ? Optional.empty()
        : Optional.of(
            Failure.rejected(
                "number of times the floor of election '"
                    + raise.election()
                    + "' was raised in one hour",
                Integer.toString(raises + 1),
                "0 to " + MAX_RAISES + "; only an operator can raise it more often"));
  }

  /**
   * Why a raise would use up too many of the remaining tokens, if it would. Checked only before
   * logging: a logged raise was accepted under the limits of its time, and must still apply.
   */
  static Optional<Failure> exhausts(StateTables.Totals totals, Operation operation) {
    long highest = FencingToken.highestFloor(totals.lastToken());
    if (operation instanceof Operation.Operate operate
        && operate.act() instanceof OperatorAct.RaiseFloor raise) {
      return raise.forced() || raise.above() <= highest
          ? Optional.empty()
          : tooHigh(operate.election(), raise.above(), highest);
    }
    return operation instanceof Operation.RaiseFloor raise && raise.refused() > highest
        ? tooHigh(raise.election(), raise.refused(), highest)
        : Optional.empty();
  }

  private static Optional<Failure> tooHigh(ElectionName election, long floor, long highest) {
    return Optional.of(
        Failure.rejected(
            "floor of election '" + election + "'",
            Long.toString(floor),
            "1 to "
                + highest
                + "; a higher floor would permanently use up more than half of the remaining"
                + " tokens, so an operator must force it (RaiseFloor.forced)"));
  }

  /** A holder's raise. Its leadership ends, and a new one is granted above the fence's token. */
  OperationResult raise(SessionId id, Operation.RaiseFloor raise) {
    Optional<ElectionRecord> election = transaction.election(raise.election());
    Optional<Grant> current = election.flatMap(e -> e.holderWith(raise.token()));
    if (current.isEmpty() || current.get().withdrawal().isPresent()) {
      return HolderOperations.lost(raise.election(), raise.token());
    }
    Grant grant = current.get();
    if (!grant.session().equals(id)) {
      return HolderOperations.heldByAnother(grant);
    }
    if (grant.promoted()) {
      return RefusedResults.rejected(
          "token", raise.token().toString(), "the token of a leadership that is not yet promoted");
    }
    raiseTo(raise.refused());
    long token = raise.token().value();
    ElectionRecord counted = election.orElseThrow();
    counted = counted.withConditions(counted.conditions().withRaise(token));
    transaction.begin(Delay.raise(raise.election(), token), RAISE_COUNTS_MILLIS);
    leaderships.grantAgain(counted, grant, LeadershipEnd.unstarted(raise.detail()));
    return new OperationResult.Done();
  }

  /** Ensures that every later grant has a token above this one. */
  void raiseTo(long token) {
    transaction.set(
        transaction.totals().withLastToken(Math.max(transaction.totals().lastToken(), token)));
  }
}
