/**
 * The client side of the session protocol, as a pure function {@code (event, time) → actions}. It
 * has no threads, clocks, locks or I/O, so the production host and the simulation run the same
 * code.
 *
 * <p>There is one type per role: {@code NodeLinks} (the streams to the nodes, and which node
 * leads), {@code SessionProtocol} (attach, open, renew, end), {@code ClientLease} (the deadline),
 * {@code ClientRequests} (changes, each applied once), {@code ClientReads}, {@code Subscriptions},
 * and {@code CandidacyProtocol} (one candidate in one election). Each type's Javadoc has its
 * transition table. Start with {@code ClientProtocol}, which connects them.
 *
 * <p>A <i>step</i> handles one event. The <i>main node</i> is the Raft leader once it has confirmed
 * that on its own stream; a store has a single node, which runs in the client's process. A
 * <i>request</i> is a change to the coordinator's state. Its <i>id</i> is local, and its
 * <i>sequence number</i> is what the coordinator sees.
 *
 * <p>Each {@code checkInvariants} states what holds between two steps. Only tests and simulations
 * call them.
 */
@ApiStatus.Internal
@NullMarked
package dev.incumbent.core.session;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
