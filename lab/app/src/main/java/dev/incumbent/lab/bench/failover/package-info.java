/**
 * Measures the time until a successor works: after a planned hand-over, a crash or a pause of the
 * leader, and after a crash of the coordinator's own leader. It also counts the writes that are
 * accepted from a paused leader, and the leaderships that a coordinator failover costs.
 */
@NullMarked
package dev.incumbent.lab.bench.failover;

import org.jspecify.annotations.NullMarked;
