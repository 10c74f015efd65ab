/**
 * The client side of the session protocol, as a pure function {@code (event, time) → actions}. It
 * has no threads, clocks, locks or I/O, so the production host and the simulation run the same
 * code.
 *
 * <p>There is one type per role: {@code NodeLinks} (the streams to the nodes, and which node
 * leads), {@code SessionProtocol} (attach, open, renew, end), {@code ClientLease} (the deadline),
 * {@code ClientRequests} (changes, each applied once), {@code ClientReads}, {@code Subscriptions},
 * and {@code CandidacyProtocol} (one candidate in one election). Each type's Javadoc has its
 * transition table.
 */
@ApiStatus.Internal
@NullMarked
package dev.incumbent.core.session;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
