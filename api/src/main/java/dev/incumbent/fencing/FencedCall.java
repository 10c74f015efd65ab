package dev.incumbent.fencing;

import dev.incumbent.election.Leadership;
import dev.incumbent.election.internal.WatchedLeadership;
import dev.incumbent.error.LeadershipLostException;
import java.util.concurrent.Callable;

/** Runs a fence's write on behalf of a leadership. For implementations of {@link Fence}. */
public final class FencedCall {
  private FencedCall() {}

  /**
   * Runs the write with {@link Leadership#call}, which delays the release until it returns (S-5).
   *
   * <p>If the write throws {@link LeadershipLostException} while the leadership is valid, the store
   * has lost the claim, as in a restore. Only a new leadership can write again, so this one is
   * {@linkplain Leadership#giveUp given up}. Otherwise work that catches the exception would keep
   * the election and never write.
   *
   * <p>That includes the exception of a caller's callback, which may concern an inner lock. If your
   * write runs one, use {@link Leadership#call} and {@link WriterIdentity#rejected} instead.
   */
  public static <T> T run(Leadership leadership, Callable<T> write) throws Exception {
    return leadership.call(() -> {
      try {
        return write.call();
      } catch (LeadershipLostException e) {
        if (WatchedLeadership.unwatched(leadership).stopSignal().cause().isEmpty()
            && leadership.remaining().toMillis() > 0) {
          leadership.giveUp(String.valueOf(e.getMessage()));
        }
        throw e;
      }
    });
  }
}
