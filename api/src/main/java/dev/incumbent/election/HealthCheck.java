package dev.incumbent.election;

/**
 * Checks whether a candidate is fit to lead, for example that its database responds or its disk has
 * free space.
 *
 * <p>Threading: one call at a time per candidacy, on a thread dedicated to that candidacy, with no
 * lock held. It never runs on a thread that renews the lease (C-2) and is never interrupted (C-4).
 * A check that exceeds its timeout counts as failed, and counts again in every period in which it
 * is still running.
 */
@FunctionalInterface
public interface HealthCheck {
  /**
   * Returns normally if the candidate is healthy.
   *
   * @throws Exception if the candidate is unhealthy. If that ends a leadership, the exception's
   *     message is recorded in the election's history
   */
  void check() throws Exception;
}
