package dev.incumbent.cluster.wire;

import java.io.IOException;

/** What a stream is opened for. */
public enum WireService {
  /**
   * {@code ClientMessage}s up, {@code ServerMessage}s down. Clients live in other people's
   * processes, which are older than the nodes or newer: version 1 is spoken for good.
   */
  SESSION(1, 1, 1),

  /** {@code PeerMessage}s, both ways. */
  PEER(2, 2, 2),

  /** The formation of a group: one question, one answer. */
  FORM(3, 2, 2),

  /** Member lists and membership changes: one question, one answer. */
  MEMBERS(4, 1, 1);

  private final byte number;

  private final int lowestVersion;
  private final int highestVersion;

  WireService(int number, int lowestVersion, int highestVersion) {
    this.number = (byte) number;
    this.lowestVersion = lowestVersion;
    this.highestVersion = highestVersion;
  }

  /** What is spoken here. */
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
