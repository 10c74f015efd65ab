package dev.incumbent.client.store;

import dev.incumbent.election.Coordinator;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.UnavailableException;
import java.util.function.Supplier;
import org.jetbrains.annotations.ApiStatus;

/**
 * A store without a cluster id, as a client sees it that may not create one. It is unavailable to a
 * monitor, which waits for the first candidate. It is empty to a command that reads once.
 */
@ApiStatus.Internal
public final class UnusedStore {
  /** The failure's value. */
  private static final String MARK = "unused";

  /** Providers pass on only the public {@code ClientConfig}, and this is no setting for users. */
  private static final ScopedValue<Boolean> IS_EMPTY = ScopedValue.newInstance();

  private UnusedStore() {}

  /** Returns what {@link dev.incumbent.store.LeaseStore#clusterId} throws for such a store. */
  public static UnavailableException failure(String message) {
    return new UnavailableException(new Failure(FailureCode.UNAVAILABLE, message, MARK, ""));
  }

  /**
   * Connects a client that only reads. If it finds the store unused, it has an empty cluster id and
   * no elections until it is closed.
   */
  public static Coordinator connectAsEmpty(Supplier<Coordinator> connect) {
    return ScopedValue.where(IS_EMPTY, true).call(connect::get);
  }

  /** Whether this thread is in {@link #connectAsEmpty}. */
  static boolean isEmptyToCaller() {
    return IS_EMPTY.orElse(false);
  }

  static boolean isCauseOf(UnavailableException e) {
    return e.failure().value().equals(MARK);
  }
}
