package dev.incumbent.cluster.formation;

import dev.incumbent.cluster.folder.Address;

/** The transport for membership requests: one request, one reply. */
public interface PeerCalls {
  /**
   * Sends a request. Exactly one method of {@code answer} is called within a bounded time, on any
   * thread.
   */
  void call(Address peer, byte[] request, PeerAnswer answer);

  /** Receives the result of a call. */
  interface PeerAnswer {
    /** The peer replied. */
    void replied(byte[] reply);

    /** The call failed for the given reason. */
    void failed(String why);
  }
}
