package dev.incumbent.hosts;

import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.util.ArrayDeque;

/**
 * Reserves ports for servers that are not listening yet. Other processes see a reservation too: it
 * is a UDP socket with the same port number, on a loopback address that no server uses.
 *
 * <p>Thread-safe.
 */
final class PortClaims {
  /** The oldest reservation is dropped beyond this; its server has long been listening by then. */
  private static final int MAX_CLAIMS = 256;

  private static final String CLAIM_ADDRESS = "127.73.78.67";
  private static final ArrayDeque<DatagramSocket> CLAIMS = new ArrayDeque<>();

  /** Some systems have only the usual loopback address. Nothing is reserved on those. */
  private static final boolean CAN_CLAIM = canClaim();

  private PortClaims() {}

  /** Reserves a port, and returns false if it is already reserved. */
  static synchronized boolean claim(int port) {
    if (!CAN_CLAIM) {
      return true;
    }
    try {
      CLAIMS.add(new DatagramSocket(new InetSocketAddress(CLAIM_ADDRESS, port)));
    } catch (SocketException _) {
      return false;
    }
    if (CLAIMS.size() > MAX_CLAIMS) {
      CLAIMS.remove().close();
    }
    return true;
  }

  private static boolean canClaim() {
    try (DatagramSocket socket = new DatagramSocket(new InetSocketAddress(CLAIM_ADDRESS, 0))) {
      return socket.isBound();
    } catch (SocketException _) {
      return false;
    }
  }
}
