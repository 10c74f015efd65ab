package dev.incumbent.spring;

/**
 * Thrown when a {@link LeaderOnly} method that returns a value is called on a replica that is not
 * the leader. A {@code void} method throws it too if no replica would run the call: from a web
 * request, from the work of another election, or while the beans are being created. The method did
 * not run.
 */
public final class NotLeadingException extends IllegalStateException {
  private static final long serialVersionUID = 1L;

  NotLeadingException(String message) {
    super(message);
  }
}
