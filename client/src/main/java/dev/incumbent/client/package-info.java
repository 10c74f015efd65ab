/**
 * The client that runs users' work while they lead. It provides the threads around the pure
 * protocol in {@code dev.incumbent.core.session}. Each coordinator supplies a {@link
 * dev.incumbent.client.Transport}.
 *
 * <p>Threading: one thread at a time runs the protocol, which renews the lease, receives messages
 * and fires timers, but never runs user code. This <i>protocol thread</i> is either the client's
 * own thread or one that has just received a message. Each candidacy's claims and work run on a
 * thread dedicated to it for the duration. Its fencing actions, health checks and jeopardy
 * callbacks run on other threads. Each observer has its own thread. Continuations of futures run on
 * a few callback threads, or on the user's waiting thread.
 */
@ApiStatus.Internal
@NullMarked
package dev.incumbent.client;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
