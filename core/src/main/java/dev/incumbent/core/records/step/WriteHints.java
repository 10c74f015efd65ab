package dev.incumbent.core.records.step;

import dev.incumbent.core.protocol.SessionEvent;
import java.util.Optional;

/**
 * What a write to a lock's or job's record does. Other elections have none. Ignoring them is safe.
 *
 * @param quiet whether no other candidate waits for it, so that it needs no notification
 * @param grant the grant that it makes to the writer
 */
public record WriteHints(boolean quiet, Optional<SessionEvent.Granted> grant) {
  public static final WriteHints NONE = new WriteHints(false, Optional.empty());
}
