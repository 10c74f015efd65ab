package dev.incumbent.spring;

import dev.incumbent.election.Leadership;

/**
 * The application event that is published when this replica becomes the leader. Receive it with an
 * {@code @EventListener}. It is published only for elections that a {@link LeaderOnly} method or a
 * {@link LeaderLifecycle} bean names.
 *
 * <p>Listeners run under the leadership, so their writes are fenced, and they finish before the
 * first {@link LeaderOnly} method runs. If a listener throws an exception, the replica releases the
 * leadership and rejoins the election after a backoff. A listener that runs for over a minute is
 * reported as {@code slow}.
 */
public record LeadershipStarted(Leadership leadership) {}
