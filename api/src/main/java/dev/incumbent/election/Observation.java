package dev.incumbent.election;

/**
 * A subscription to election events. Closing it is idempotent, and the observer is not called after
 * {@code close} has returned.
 */
public interface Observation extends AutoCloseable {
  @Override
  void close();
}
