package dev.incumbent.kit.store;

import dev.incumbent.error.Failure;
import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.Fence;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.fencing.GrantId;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * An in-memory fence that rejects what a real one would, and records each rejection that should not
 * have been necessary: a valid leader whose token was not larger than an earlier one.
 *
 * <p>Threads: thread-safe.
 */
final class VerifyingFence implements Fence {
  private record Accepted(FencingToken token, GrantId grant) {}

  private final List<String> violations = new CopyOnWriteArrayList<>();
  private Optional<Accepted> last = Optional.empty();
  private volatile boolean oldTokensExpected;

  @Override
  public String name() {
    return "verifying";
  }

  @Override
  public synchronized void claim(Claim claim) {
    Accepted offered = new Accepted(claim.token(), claim.grant());
    Accepted known = last.orElse(offered);
    int order = offered.token().compareTo(known.token());
    if (order < 0 || (order == 0 && !offered.equals(known))) {
      if (!oldTokensExpected && !claim.remaining().get().isZero()) {
        violations.add("valid with token " + offered.token() + " after " + known.token());
      }
      throw Failure.staleToken("the fence", offered.token().value(), known.token().value())
          .toException();
    }
    last = Optional.of(offered);
  }

  /**
   * Stops recording rejections, because the election's record may have been rolled back. A process
   * that never read the newer record can then be granted an old token, and it is the fence's job to
   * reject it (S-1).
   */
  void expectOldTokens() {
    oldTokensExpected = true;
  }

  List<String> violations() {
    return violations;
  }
}
