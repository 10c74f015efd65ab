package dev.incumbent.locks;

import dev.incumbent.election.Coordinator;
import dev.incumbent.election.internal.LockNames;
import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** A group's width, and the guard against a name that has the other one (K-3). Thread-safe. */
final class LockWidth {
  private static final Map<Coordinator, Map<String, FirstUse>> CLIENTS =
      Collections.synchronizedMap(new WeakHashMap<>());

  /** A client that uses more names than this checks them again. */
  private static final int MAX_NAMES = 10_000;

  private record FirstUse(boolean isWide, CompletableFuture<Boolean> otherIsUsed) {}

  final boolean isWide;
  private final Map<String, FirstUse> checks;

  LockWidth(Coordinator coordinator, boolean isWide) {
    this.isWide = isWide;
    checks = CLIENTS.computeIfAbsent(coordinator, any -> new ConcurrentHashMap<>());
  }

  /** A client's callers share the first answer, which also decides between their own widths. */
  boolean isUnambiguous(LockConfig config, long deadlineNanos) throws InterruptedException {
    while (config.coordinator().supportsWideLocks()) {
      if (checks.size() > MAX_NAMES) {
        checks.clear();
      }
      FirstUse check =
          checks.computeIfAbsent(
              config.name(),
              it ->
                  new FirstUse(
                      isWide, LockNames.isUsed(config.coordinator().elections(), it, !isWide)));
      try {
        boolean otherIsUsed =
            check.otherIsUsed.get(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
        return isWide == (otherIsUsed ? !check.isWide : check.isWide);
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
    return true;
  }
}
