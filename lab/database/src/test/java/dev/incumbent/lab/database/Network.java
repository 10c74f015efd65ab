package dev.incumbent.lab.database;

import dev.incumbent.kit.store.TcpProxy;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;

/**
 * The routes to the database. Each client has a fixed address, like a virtual IP, that leads to the
 * link of the primary's host. Open connections stay with their host when an address moves.
 */
final class Network implements AutoCloseable {
  private final List<TcpProxy> addresses = new ArrayList<>();
  private final Deque<TcpProxy> links = new ArrayDeque<>();

  Network(int serverPort) throws IOException {
    moveTo(serverPort);
  }

  TcpProxy newAddress() throws IOException {
    TcpProxy address = new TcpProxy(link().port());
    addresses.add(address);
    return address;
  }

  /** The link of the current primary's host. */
  TcpProxy link() {
    return links.getLast();
  }

  /** Moves all addresses but the given ones to a new host. */
  void moveTo(int serverPort, TcpProxy... except) throws IOException {
    links.add(new TcpProxy(serverPort));
    for (TcpProxy address : addresses) {
      if (!List.of(except).contains(address)) {
        address.leadTo(link().port());
      }
    }
  }

  /** Resets the connections of all clients but one. */
  void resetAllBut(TcpProxy kept) {
    addresses.stream().filter(it -> it != kept).forEach(TcpProxy::reset);
  }

  @Override
  public void close() {
    addresses.forEach(TcpProxy::close);
    links.forEach(TcpProxy::close);
  }
}
