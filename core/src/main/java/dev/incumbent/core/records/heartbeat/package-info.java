/**
 * Shared renewals. A session that leads many idle elections renews them all with one write, a
 * <i>heartbeat</i>, to a record of its own, a <i>slot</i>. The heartbeats of one epoch form a
 * <i>chain</i>. An election's record that a chain renews is <i>quiescent</i>, and names the chain
 * in a <i>hint</i>.
 *
 * <p>For the holder, this package decides when the chain runs ({@code HeartbeatChain}) and which
 * records it renews ({@code Quiescence}). For a standby, it decides since when a chain has been
 * silent, and ends it before a takeover ({@code HeartbeatWatch}).
 *
 * <p>It may use the packages {@code call} and {@code step}. It reads and writes only slots, never
 * an election's record.
 *
 * <p>Start with the example in {@link dev.incumbent.core.records.heartbeat.Quiescence}.
 */
@ApiStatus.Internal
@NullMarked
package dev.incumbent.core.records.heartbeat;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
