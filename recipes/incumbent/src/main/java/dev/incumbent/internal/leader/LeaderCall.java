package dev.incumbent.internal.leader;

import dev.incumbent.election.Leadership;
import java.lang.reflect.Method;
import java.util.Optional;

/** One intercepted call of a {@code @LeaderOnly} method. It belongs to the calling thread. */
public interface LeaderCall {
  /** What has caused a call. Only this replica receives a request, so a skip would lose it. */
  enum Origin {
    /** The calling thread serves a request, which an exception fails. */
    REQUEST,
    /** A request has started the thread's task, and may not see its exception. */
    TASK_OF_REQUEST,
    OTHER
  }

  Method target();

  Origin origin();

  /** Compared by identity. The engine keeps one skipped call for each bean and method. */
  Object bean();

  /** Returns the same call, through all of the bean's interceptors, for any thread. */
  Runnable again();

  /** Whether the method receives events, whose publishers do not know it. */
  boolean isEventListener();

  /** Whether every replica receives this call's message. */
  boolean isBroadcast();

  /** Whether it reports the start of a leadership, of whatever election. */
  default boolean isStartListener() {
    return false;
  }

  /** Runs the remaining interceptors and the method, inside a call of the same election. */
  Optional<Object> proceed() throws Exception;

  /**
   * Runs them in {@link Leadership#call}, with the sessions and connections of a new body.
   *
   * @param beforeStart runs last before them, and can reject the call
   */
  Optional<Object> proceedUnder(Leadership leadership, Runnable beforeStart) throws Exception;

  /** Whether they have started. Only then is an exception the method's own. */
  boolean hasBegun();
}
