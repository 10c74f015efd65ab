package dev.incumbent.core.machine;

import dev.incumbent.core.protocol.LogEntry;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.fencing.GrantId;

/**
 * Seeded bug: the token counter restarts at 1 with the process, for entries submitted since then.
 * Older log entries keep their tokens, so only grants after a restart of all nodes are wrong. The
 * checker must report S-1.
 */
record GrantNumbers(FencingToken token, GrantId grant) {
  private static final long STARTED_AT_MILLIS = System.currentTimeMillis();
  private static long sinceStart;

  static GrantNumbers next(long lastToken, LogEntry entry) {
    long token = entry.submittedAtMillis() < STARTED_AT_MILLIS ? lastToken + 1 : ++sinceStart;
    return new GrantNumbers(
        new FencingToken(token),
        new GrantId(entry.randomHigh() + token, entry.randomLow() - token));
  }
}
