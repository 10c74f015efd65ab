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
  /** By then the first of them has long been listened at. */
  private static final int MOST = 256;

  private static final String DESK = "127.73.78.67";
  private static final ArrayDeque<DatagramSocket> CLAIMS = new ArrayDeque<>();

  /**
   * Some systems have no other address of loopback than the usual one: nothing is claimed there.
   */
  private static final boolean CAN_CLAIM = canClaim();

  private PortClaims() {}

  /** Whether nobody has claimed it before. */
  static synchronized boolean claim(int port) {
    if (!CAN_CLAIM) {
      return true;
    }
    try {
      CLAIMS.add(new DatagramSocket(new InetSocketAddress(DESK, port)));
    } catch (SocketException e) {
      return false;
    }
    if (CLAIMS.size() > MOST) {
      CLAIMS.remove().close();
    }
    return true;
  }

  private static boolean canClaim() {
    try (DatagramSocket any = new DatagramSocket(new InetSocketAddress(DESK, 0))) {
      return any.isBound();
    } catch (SocketException e) {
      return false;
    }
  }
}
