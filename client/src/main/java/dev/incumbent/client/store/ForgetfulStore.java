package dev.incumbent.client.store;

import java.util.OptionalLong;
import org.jetbrains.annotations.ApiStatus;

/** A store whose server can lose writes when it restarts, so campaigns wait after a start (S-2). */
@ApiStatus.Internal
public interface ForgetfulStore {
  /**
   * Returns a {@link System#nanoTime} by which every server that has answered a read had started.
   * Never blocks.
   */
  OptionalLong startedNanos();
}
