package dev.incumbent.fencing.internal;

import dev.incumbent.error.IncumbentException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Tells the code around a message listener that a fence has rejected one of its thread's writes.
 * The exception is not enough, because the listener or its error handler can swallow it.
 *
 * <p>Threads: an instance belongs to the thread that opened it.
 */
public final class RejectedWrites implements AutoCloseable {
  private static final ThreadLocal<@Nullable RejectedWrites> CURRENT = new ThreadLocal<>();

  private final @Nullable RejectedWrites outer = CURRENT.get();
  private Optional<IncumbentException> first = Optional.empty();

  private RejectedWrites() {}

  /** Records the calling thread's rejections until the result is closed. */
  public static RejectedWrites watch() {
    RejectedWrites watch = new RejectedWrites();
    CURRENT.set(watch);
    return watch;
  }

  /** Records a rejection that concerns the writer or the fence, and not the data. Returns it. */
  public static <E extends IncumbentException> E note(E rejection) {
    RejectedWrites watch = CURRENT.get();
    if (watch != null && watch.first.isEmpty()) {
      watch.first = Optional.of(rejection);
    }
    return rejection;
  }

  /** Returns the first rejection since the calling thread's {@link #watch}. */
  public static Optional<IncumbentException> find() {
    return Optional.ofNullable(CURRENT.get()).flatMap(it -> it.first);
  }

  @Override
  public void close() {
    if (outer == null) {
      CURRENT.remove();
    } else {
      CURRENT.set(outer);
    }
  }
}
