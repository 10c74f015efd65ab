/**
 * The client of the built-in cluster: the transport to its nodes that {@code dev.incumbent.client}
 * uses.
 *
 * <p>Threads: the I/O thread only puts received messages into the inbox of the client's protocol
 * thread.
 */
@ApiStatus.Internal
@NullMarked
package dev.incumbent.cluster.client;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
