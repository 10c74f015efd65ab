package dev.incumbent.fencing;

import dev.incumbent.election.internal.lineage.LeadershipFrame;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import java.time.Instant;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * A snapshot of a fence's record, with the rules by which every fence rejects claims, writes and
 * moves (S-1, S-3).
 *
 * <p>These methods only decide. The store must make the decision atomic with its effect. A store
 * that compares tokens itself, in a script or a condition, returns its record after a rejection and
 * uses these methods to report the reason.
 *
 * <p>Immutable and thread-safe.
 *
 * @param scope what the fence protects, for messages: the key of a row, a directory, a key prefix
 * @param space the token space whose tokens this fence accepts
 * @param token the high-water token; 0 if the scope has never been claimed
 * @param grant the id of the grant that set the token; empty if there is none
 * @param claimedAt the time of the claim by the store's clock, for information only
 */
public record FenceState(
    String scope, TokenSpace space, long token, String grant, Optional<Instant> claimedAt) {
  /**
   * Returns the rejection for a fence that has no record.
   *
   * @param record what is missing, such as "row in incumbent_fence"
   * @param remedy how to create it
   */
  public static Failure missing(String scope, String record, String remedy) {
    String message =
        "fence scope '%s' has no %s, so all claims and writes are rejected: %s"
            .formatted(scope, record, remedy);
    return new Failure(FailureCode.REJECTED, message, scope, "an existing scope");
  }

  /**
   * Returns why this fence rejects the writer, or empty if it accepts it. The code is {@code
   * REJECTED} for another token space, {@code STALE_TOKEN} if another grant has claimed the fence,
   * and {@code LEADERSHIP_LOST} if the fence is below the writer's token, as after a rollback.
   */
  public Optional<Failure> findRejection(WriterIdentity writer) {
    if (!space.equals(writer.space())) {
      return Optional.of(otherSpace(writer.space()));
    }
    if (FenceRule.admits(token, grant, writer.token(), writer.grant())) {
      return Optional.empty();
    }
    long offered = writer.token().value();
    return Optional.of(
        token >= offered
            ? LeadershipFrame.explain(writer.grant(), stale(offered))
            : rolledBack(offered));
  }

  /**
   * Decides a claim.
   *
   * @return true if the claim must raise the fence, false if the same grant already has
   * @throws dev.incumbent.error.RejectedException if the claim is from another token space
   * @throws dev.incumbent.error.StaleTokenException if the fence's token is larger, or is equal
   *     with a different grant id
   */
  public boolean mustRaise(Claim claim) {
    requireSpace(claim.space());
    long offered = claim.token().value();
    if (token < offered) {
      return true;
    }
    if (token == offered && grant.equals(claim.grant().toString())) {
      return false;
    }
    throw stale(offered).toException();
  }

  /**
   * Checks that this fence belongs to the given token space.
   *
   * @throws dev.incumbent.error.RejectedException if it does not
   */
  public void requireSpace(TokenSpace offered) {
    if (!space.equals(offered)) {
      throw otherSpace(offered).toException();
    }
  }

  /** Returns whether this is the state that a move to that space and floor leaves. */
  public boolean isMovedTo(TokenSpace to, long floor) {
    return space.equals(to) && token == floor && grant.isEmpty();
  }

  /**
   * Returns the floor that a move sets: {@code wanted}, or else the high-water token plus 1.
   *
   * @throws dev.incumbent.error.RejectedException if the floor is not above the high-water token,
   *     or is above {@link FencingToken#highestFloor}
   */
  public long floorForMove(OptionalLong wanted) {
    long floor = wanted.orElse(token + 1);
    long highest = FencingToken.highestFloor(token);
    if (floor <= token || floor > highest) {
      throw Failure.rejected(
              "floor of fence scope '" + scope + "'",
              Long.toString(floor),
              "a value above its high-water token " + token + ", up to " + highest)
          .toException();
    }
    return floor;
  }

  private String where() {
    return "fence scope '" + scope + "' of " + space;
  }

  private Failure otherSpace(TokenSpace offered) {
    String message =
        "fence scope '%s' belongs to the token space %s, not to %s: "
            + (offered.cluster().equals(space.cluster())
                ? "a fence serves one election, so give this one its own. Only after renaming the election,"
                : "check the coordinator's URI, or")
            + " run 'incumbent fence move'";
    return new Failure(
        FailureCode.REJECTED,
        message.formatted(scope, space, offered),
        offered.toString(),
        space.toString());
  }

  private Failure stale(long offered) {
    if (token != offered) {
      return Failure.staleToken(where(), offered, token);
    }
    String message =
        grant.isEmpty()
            ? "token %s is stale: %s has the same token but no grant (an operator cleared the grant"
                + " or moved the fence)"
            : "token %s is stale: %s was claimed with the same token by another grant, %s (the"
                + " coordinator was restored from a backup)";
    return new Failure(
        FailureCode.STALE_TOKEN,
        message.formatted(offered, where(), grant),
        Long.toString(offered),
        Long.toString(token));
  }

  private Failure rolledBack(long offered) {
    String last = token == 0 ? "was never claimed" : "was last claimed with token " + token;
    String message =
        "%s %s, which is below this leadership's token %s: either this leadership did not claim"
            + " the fence before writing, or the store was rolled back to an earlier state. Stop"
            + " the work and campaign again, so that a new leadership claims the fence";
    return new Failure(
        FailureCode.LEADERSHIP_LOST,
        message.formatted(where(), last, offered),
        Long.toString(offered),
        Long.toString(token));
  }
}
