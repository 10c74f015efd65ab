package dev.incumbent.cluster.wire;

import java.io.IOException;

/** The service that a stream is opened for. */
public enum WireService {
  /** {@code ClientMessage}s to the node, and {@code ServerMessage}s back. */
  SESSION(1, 1, 1),

  /** {@code PeerMessage}s, both ways. */
  PEER(2, 2, 2),

  /** Cluster formation and start markers: one request, one reply. */
  FORM(3, 2, 2),

  /** Member lists and membership changes: one request, one reply. */
  MEMBERS(4, 1, 1);

  private final byte number;

  private final int lowestVersion;
  private final int highestVersion;

  WireService(int number, int lowestVersion, int highestVersion) {
    this.number = (byte) number;
    this.lowestVersion = lowestVersion;
    this.highestVersion = highestVersion;
  }

  /** Returns the versions that this release supports. */
  ProtocolVersions versions() {
    return new ProtocolVersions(lowestVersion, highestVersion);
  }

  byte number() {
    return number;
  }

  static WireService of(byte number) throws IOException {
    for (WireService service : values()) {
      if (service.number == number) {
        return service;
      }
    }
    throw new IOException("unknown service " + number + ": expected 1 to " + MEMBERS.number);
  }
}
