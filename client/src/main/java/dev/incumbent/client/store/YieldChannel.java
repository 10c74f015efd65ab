package dev.incumbent.client.store;

import dev.incumbent.election.ElectionName;
import java.util.function.Consumer;
import org.jetbrains.annotations.ApiStatus;

/** A store that can pass a request to yield to all its clients without writing a record (K-4). */
@ApiStatus.Internal
public interface YieldChannel {
  /** Sends the text at most once. Blocks and fails like a read. */
  void requestYield(String text);

  /** Is called instead of {@code LeaseStore.onChange}, and also delivers the requests. */
  void onChange(Consumer<ElectionName> changed, Consumer<String> yieldRequested);
}
