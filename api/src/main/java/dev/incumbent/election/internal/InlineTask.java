package dev.incumbent.election.internal;

import dev.incumbent.election.AsyncLeaderTask;
import java.util.concurrent.CompletionStage;

/**
 * A task of the library that the client calls on whichever thread has the event, including a
 * protocol thread. That saves a thread switch for each call.
 *
 * <p>Its {@code begin} and {@code ended} must not block, log or run user code (C-2). It is not told
 * of jeopardy, and {@code begin} has no current leadership.
 */
public interface InlineTask extends AsyncLeaderTask {
  /** Whether that is safe now. If not, it is called on the candidacy's threads, like any task. */
  boolean mayRunInline();

  /** A candidacy that can report its end in the same way. */
  interface InlineCandidacy {
    /**
     * Like {@code finished()}, but completes on a protocol thread if the task may run inline. The
     * rules of {@link InlineTask} apply to the stage's callbacks.
     */
    CompletionStage<?> finishedInline();
  }
}
