/**
 * The Raft transport between nodes, over TCP, designed for few thread handoffs.
 *
 * <pre>
 * connection := hello call*             opened by the caller; calls follow the other side's hello
 * frame      := length:4 kind:1 call:8 body
 * hello      := "INCUMBENT-RAFT" lowest:1 highest:1 formation:16 from to
 * call       := VOTE | APPEND | INSTALL | START_ELECTION   with the Ratis message as its body
 * answer     := REPLY with the Ratis message | FAILURE with a text, under the same call id
 * </pre>
 *
 * <p>Each side's hello has its supported versions, its formation id, its node id, and the id of the
 * node that it expects. Node ids are written with {@code DataOutput.writeUTF}. The highest common
 * version is used. No call is sent or answered until both hellos match, because an address can lead
 * to a node of another cluster, or to the caller itself. A rejected caller gets the reason in a
 * FAILURE with call id 0, and both sides log both identities.
 *
 * <p>A leader therefore learns each follower's versions from its hello. Anything that only a later
 * version can read must not be sent, or written to the log, until all followers support that
 * version.
 *
 * <p>Not guaranteed without TLS: that a peer is the node that it claims to be. Anyone who can reach
 * the address can act as a peer.
 */
@ApiStatus.Internal
@NullMarked
package dev.incumbent.cluster.engine.rpc;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
