package dev.incumbent.fence.jdbc;

import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.fencing.FenceRule;
import java.util.Optional;

/** The S-3 decision on a write, separate from the SQL that enforces it. */
final class WriteRule {
  private WriteRule() {}

  /** Why this writer may not write under this row; empty if it may. A missing row rejects all. */
  static Optional<Failure> refusal(FenceRecord fence, FencedWriter writer) {
    if (!fence.space().equals(writer.space())) {
      return Optional.of(FenceRefusals.otherSpace(fence, writer.space()));
    }
    long offered = writer.token().value();
    if (FenceRule.admits(fence.token(), fence.grant(), writer.token(), writer.grant())) {
      return Optional.empty();
    }
    if (fence.token() >= offered) {
      return Optional.of(FenceRefusals.stale(fence, offered));
    }
    return Optional.of(wentBack(fence, offered));
  }

  private static Failure wentBack(FenceRecord fence, long offered) {
    String stands =
        fence.token() == 0 ? "was never claimed" : "was last claimed with token " + fence.token();
    return new Failure(
        FailureCode.LEADERSHIP_LOST,
        FenceRefusals.where(fence)
            + " "
            + stands
            + ", which is below this leadership's token "
            + offered
            + ": either this leadership did not claim the fence before writing, or the database"
            + " was rolled back to an earlier state. Stop the work and campaign again, so that a"
            + " new leadership claims the fence",
        Long.toString(offered),
        Long.toString(fence.token()));
  }
}
