package dev.incumbent.cluster.members;

import java.time.Instant;
import java.util.Optional;

/**
 * A client's connection to one node.
 *
 * @param id unique among that node's connections
 * @param name the common name of its certificate; empty without TLS
 * @param address the client's host and port
 * @param expiry when its certificate or one of the issuers expires; empty without TLS
 * @param session empty for a client that only reads
 */
public record ConnectedClient(
    long id, String name, String address, Optional<Instant> expiry, Optional<OpenSession> session) {
  /** A session, and the label that its client chose. */
  public record OpenSession(String id, String label) {}
}
