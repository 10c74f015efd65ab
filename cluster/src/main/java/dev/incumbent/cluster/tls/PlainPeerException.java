package dev.incumbent.cluster.tls;

import java.io.IOException;
import org.jetbrains.annotations.ApiStatus;

/** The peer has no TLS, and a plain connection may be tried instead. */
@ApiStatus.Internal
public final class PlainPeerException extends IOException {
  private static final long serialVersionUID = 1L;

  PlainPeerException(IOException cause) {
    super("the remote side does not use TLS", cause);
  }
}
