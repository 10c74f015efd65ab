package dev.incumbent.client.store;

import java.util.Optional;
import java.util.function.Consumer;
import org.jetbrains.annotations.ApiStatus;

/** A store that suspends its client's candidates before their writes fill it. */
@ApiStatus.Internal
public interface SuspendingStore {
  /**
   * Is called once, before any request.
   *
   * @param changed receives the cause and its remedy, or an empty value when the suspension ends
   */
  void onSuspension(Consumer<Optional<String>> changed);
}
