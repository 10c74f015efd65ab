package dev.incumbent.lab.simulation.outsider;

import dev.incumbent.core.protocol.ClientMessage;
import dev.incumbent.core.session.ClientEvent;
import dev.incumbent.lab.simulation.client.SimClient;
import dev.incumbent.lab.simulation.client.SimTransport;
import dev.incumbent.lab.simulation.runtime.Scheduler;

/** A transport whose TLS handshakes all fail, some only after the client has given up. */
record FailingHandshakes(SimClient client) implements SimTransport {
  @Override
  public void connect(long connection, String address) {
    client.deliver(new ClientEvent.Handshake(connection, false));
    var failure = new ClientEvent.Disconnected(connection, "the certificate has expired", true);
    long millis = client.random().between(1, client.random().chance(70) ? 10 : 8_000);
    client.machine().after(millis * Scheduler.MILLI, () -> client.deliver(failure));
  }

  @Override
  public void disconnect(long connection) {}

  @Override
  public void send(long connection, ClientMessage message) {}

  @Override
  public boolean isOpen(long connection) {
    return false;
  }

  @Override
  public void onCrash(boolean peersNotice) {}
}
