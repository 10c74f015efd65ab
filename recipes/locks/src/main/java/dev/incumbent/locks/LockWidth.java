package dev.incumbent.locks;

import dev.incumbent.election.Coordinator;
import dev.incumbent.election.Elections;
import dev.incumbent.election.internal.CoordinatorWiring;
import dev.incumbent.election.internal.LockNames;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * A group's width, and the guard against a name that has the other one (K-3). Thread-safe.
 *
 * <p>A client checks twice. The check before its first campaign keeps a mistake from leaving an
 * election behind, which would make the name unusable. The check after its first grant is the one
 * that excludes: each of two clients has stored its own election by then, so the later check finds
 * the other's.
 */
final class LockWidth {
  private static final Map<Coordinator, Map<String, Check>> CLIENTS =
      Collections.synchronizedMap(new WeakHashMap<>());

  /** A client that uses more names than this checks them again. */
  private static final int MAX_NAMES = 10_000;

  private record Widths(boolean wide, boolean narrow) {}

  private record Check(CompletableFuture<Widths> answer, boolean followsGrant) {}

  final boolean isWide;
  private final Map<String, Check> checks;

  LockWidth(Coordinator coordinator, boolean isWide) {
    this.isWide = isWide;
    checks = CLIENTS.computeIfAbsent(coordinator, _ -> new ConcurrentHashMap<>());
  }

  /**
   * A client's callers share an answer, which also decides between their own widths.
   *
   * @param isGranted whether the caller holds an election of the group
   */
  void requireUnambiguous(LockConfig config, boolean isGranted, long deadlineNanos)
      throws InterruptedException {
    while (CoordinatorWiring.of(config.coordinator()).supportsWideLocks()) {
      if (checks.size() > MAX_NAMES) {
        checks.clear();
      }
      Check check =
          checks.compute(
              config.name(),
              (name, known) ->
                  known != null && (known.followsGrant || !isGranted)
                      ? known
                      : new Check(find(config.coordinator().elections(), name), isGranted));
      try {
        Widths used = check.answer.get(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
        if (isWide ? used.narrow : used.wide) {
          String message =
              used.wide && used.narrow
                  ? "Lock group '%s' has been used both wide and narrow, whose holders do not exclude each other. Give the group a new name, with the same width on every replica."
                  : "Lock group '%s' is already used with the other width, whose holders would not exclude this one. Keep that width, or give the group a new name.";
          throw Failure.of(FailureCode.REJECTED, message.formatted(config.name())).toException();
        }
        return;
      } catch (ExecutionException | TimeoutException e) {
        if (config.isClosed()) {
          break; // The campaign reports that.
        }
        TimeUnit.NANOSECONDS.sleep(Math.min(deadlineNanos - System.nanoTime(), 250_000_000));
        if (e instanceof ExecutionException) {
          checks.remove(config.name(), check);
        }
        if (deadlineNanos - System.nanoTime() <= 0) {
          throw TimeoutDiagnosis.unavailable(config);
        }
      }
    }
  }

  /** A name that the store does not know gets this width. */
  private CompletableFuture<Widths> find(Elections elections, String name) {
    return LockNames.isUsed(elections, name, !isWide)
        .thenCompose(other ->
            other
                ? LockNames.isUsed(elections, name, isWide)
                    .thenApply(own -> new Widths(own || !isWide, own || isWide))
                : CompletableFuture.completedFuture(new Widths(isWide, !isWide)));
  }
}
