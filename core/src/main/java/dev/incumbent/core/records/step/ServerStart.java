package dev.incumbent.core.records.step;

import java.util.Optional;

/**
 * The last start of a server that forgets writes when it restarts. A lease that it has forgotten
 * began before that, so campaigns wait for one TTL, whatever the record shows (S-2). A lost record
 * looks like a new one, and an old snapshot like a current one.
 *
 * @param startedNanos a time by which the server had started
 * @param noticedNanos when the session noticed the restart; {@code startedNanos} if it knew no
 *     earlier server
 */
public record ServerStart(long startedNanos, long noticedNanos) {
  /** Returns the later of the known start and one that a read has just reported. */
  public static ServerStart latest(Optional<ServerStart> known, long startedNanos, long nowNanos) {
    return known
        .map(
            it -> startedNanos - it.startedNanos > 0 ? new ServerStart(startedNanos, nowNanos) : it)
        .orElseGet(() -> new ServerStart(startedNanos, startedNanos));
  }

  /**
   * Until when the campaigns of a session with this TTL wait. A session that has seen the server
   * change grants nothing for a TTL from then. If the two waits overlap, this one includes the
   * other, which would reject an {@code onlyIfVacant} campaign instead of postponing it.
   */
  public long waitEndNanos(long ttlNanos) {
    return (noticedNanos - startedNanos < ttlNanos ? noticedNanos : startedNanos) + ttlNanos;
  }
}
