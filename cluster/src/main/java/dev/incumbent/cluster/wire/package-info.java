/**
 * Message streams between clients and nodes, and between nodes, each over its own TCP connection.
 * This package treats messages as opaque bytes.
 *
 * <pre>
 * connection := hello frame*                    from the initiator; frame* from the other side
 * frame      := length:int32 kind:int8 body     length counts the body
 * hello      := "INCUMBENT" lowest:int8 service:int8 [highest:int8]
 * kind       := HELLO | MESSAGE | PING | PONG | END with a reason, empty for a normal close
 * </pre>
 *
 * <p>An END whose text starts with the code {@code "denied: "} rejects a credential, or the lack of
 * one. With TLS the same frames follow the handshake, whose first byte cannot start a frame.
 *
 * <p>A hello has the initiator's range of versions, and omits the highest if there is only one. The
 * highest common version is used. If there is none, the connection is rejected, and both sides log
 * the reason.
 *
 * <p>The package also provides backpressure through a window of unconsumed messages, a bound on the
 * send queue, a maximum message size, and pings on idle streams. It distinguishes a close or reset
 * by the peer from silence and from a local close, which {@code ON_SUSPICION} depends on.
 */
@ApiStatus.Internal
@NullMarked
package dev.incumbent.cluster.wire;

import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.NullMarked;
