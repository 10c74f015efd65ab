package dev.incumbent.spring;

import dev.incumbent.election.EndReason;
import dev.incumbent.election.Leadership;

/**
 * The application event that is published when a leadership has ended and its {@link LeaderOnly}
 * methods have returned.
 */
public record LeadershipEnded(Leadership leadership, EndReason reason) {}
