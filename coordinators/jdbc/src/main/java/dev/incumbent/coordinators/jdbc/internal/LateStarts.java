package dev.incumbent.coordinators.jdbc.internal;

import dev.incumbent.client.ThreadStarts;

/** {@link ThreadStarts} for the fence, which does not depend on the client. */
public final class LateStarts {
  private LateStarts() {}

  /** Runs an action that starts a thread. If that fails, a client of this process repeats it. */
  public static void attempt(Runnable start) {
    boolean unused = ThreadStarts.tries(() -> ThreadStarts.soon(start));
  }
}
