package dev.incumbent.kit.coordinator;

import dev.incumbent.session.SessionId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** The open sessions, and when each was last renewed. Guarded by the backend. */
final class MemorySessions {
  private static final long WARM_UP_NANOS = 4_000_000_000L;
  private static final long SUSPICIOUS_NANOS = 500_000_000L;

  private record Session(long ttlNanos, long sinceNanos, long heardNanos) {}

  private final Map<SessionId, Session> sessions = new TreeMap<>();
  private final CoordinatorDefect defect;

  MemorySessions(CoordinatorDefect defect) {
    this.defect = defect;
  }

  /** Opens the session, or renews it if {@code renews} is set. */
  void openOrRenew(SessionId id, long ttlNanos, boolean renews, long now) {
    if (renews || !sessions.containsKey(id)) {
      Session known = sessions.get(id);
      sessions.put(id, new Session(ttlNanos, known == null ? now : known.sinceNanos, now));
    }
  }

  void restartLeases(long now) {
    sessions.replaceAll((_, session) -> new Session(session.ttlNanos, now, now));
  }

  void end(SessionId id) {
    sessions.remove(id);
  }

  Optional<Long> ttlNanos(SessionId id) {
    return Optional.ofNullable(sessions.get(id)).map(Session::ttlNanos);
  }

  /**
   * Returns the sessions that are past the detector's warm-up and have missed recent heartbeats.
   */
  List<SessionId> suspicious(long now) {
    List<SessionId> suspicious = new ArrayList<>();
    sessions.forEach((id, session) -> {
      boolean known = session.heardNanos - session.sinceNanos > WARM_UP_NANOS;
      if (known && now - session.heardNanos > SUSPICIOUS_NANOS) {
        suspicious.add(id);
      }
    });
    return suspicious;
  }

  /** Returns the sessions whose lease has expired. */
  List<SessionId> expired(long now) {
    List<SessionId> expired = new ArrayList<>();
    sessions.forEach((id, session) -> {
      long ttl =
          defect == CoordinatorDefect.EXPIRES_TOO_EARLY ? session.ttlNanos / 4 : session.ttlNanos;
      if (now - session.heardNanos > ttl && defect != CoordinatorDefect.NEVER_EXPIRES) {
        expired.add(id);
      }
    });
    return expired;
  }
}
