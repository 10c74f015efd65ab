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
final class WitnessFence implements Fence {
  private record Seen(FencingToken token, GrantId grant) {}

  private final List<String> faults = new CopyOnWriteArrayList<>();
  private Optional<Seen> last = Optional.empty();
  private volatile boolean lenient;

  @Override
  public String name() {
    return "witness";
  }

  @Override
  public synchronized void claim(Claim claim) {
    Seen offered = new Seen(claim.token(), claim.grant());
    Seen known = last.orElse(offered);
    int order = offered.token().compareTo(known.token());
    if (order < 0 || (order == 0 && !offered.equals(known))) {
      if (!lenient && !claim.remaining().get().isZero()) {
        faults.add("valid with token " + offered.token() + " after " + known.token());
      }
      throw Failure.staleToken("the fence", offered.token().value(), known.token().value())
          .toException();
    }
    last = Optional.of(offered);
  }

  /**
   * From now on the record may have gone back: a process that never saw it as it was can be granted
   * an old token, which a fence is there to refuse (S-1).
   */
  void expectOldTokens() {
    lenient = true;
  }

  List<String> faults() {
    return faults;
  }
}
