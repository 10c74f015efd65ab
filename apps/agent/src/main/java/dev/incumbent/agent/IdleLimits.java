package dev.incumbent.agent;

import dev.incumbent.fencing.internal.SqlFence;
import dev.incumbent.output.Output;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;

/**
 * Warns that PostgreSQL ends applications' idle transactions, which their drivers report only as a
 * lost connection. Thread-safe.
 */
final class IdleLimits {
  private final Output output;
  private final Set<String> checked = ConcurrentHashMap.newKeySet();
  private final Set<String> warned = ConcurrentHashMap.newKeySet();

  IdleLimits(Output output) {
    this.output = output;
  }

  /** Checks a fence in the background, when it is first used. */
  void checkOnce(String name, SqlFence fence, Executor threads) {
    if (checked.add(name)) {
      threads.execute(() -> check(name, fence));
    }
  }

  /** Returns the warning, if one applies, and logs it once. It waits for the database. */
  Optional<String> check(String name, SqlFence fence) {
    Optional<String> warning =
        fence
            .findIdleLimitCause()
            .map(it ->
                "PostgreSQL ends a transaction of fence '%s' that is idle for a lease, because %s Then restart the agent."
                    .formatted(name, it.replaceAll("\\p{Cc}+", " ")));
    if (warning.isPresent() && warned.add(name)) {
      output.warn(warning.get());
    }
    return warning;
  }
}
