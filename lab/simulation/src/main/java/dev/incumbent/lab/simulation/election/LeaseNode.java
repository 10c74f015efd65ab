package dev.incumbent.lab.simulation.election;

import dev.incumbent.lab.simulation.election.ElectionTrace.Reason;

/**
 * A plain lease from one server, which numbers its grants. The holder counts the lease from the
 * moment when it sent its request, and stops a safety margin before the server would expire it.
 */
final class LeaseNode extends ModelNode {
  private static final int SERVER = NODES;

  /** Acquires the lease, or renews the grant with this token. */
  private record Request(long token, long sentAt) {}

  private record Granted(long token, long sentAt) {}

  private long token;
  private long validUntil;
  private long nextRequest;

  LeaseNode(ModelTestbed testbed, int id) {
    super(testbed, id);
  }

  @Override
  void tick() {
    if (now() >= validUntil) {
      stepDown(Reason.LEASE_EXPIRED);
    }
    if (now() >= nextRequest) {
      if (!leads() && !campaigns()) {
        campaign(0);
      }
      send(SERVER, new Request(leads() ? token : 0, now()));
      nextRequest = now() + HEARTBEAT_MILLIS;
    }
  }

  @Override
  void receive(int from, Object message) {
    if (message instanceof Granted granted && now() < granted.sentAt + VALID_MILLIS) {
      validUntil = granted.sentAt + VALID_MILLIS;
      if (granted.token > token) {
        token = granted.token;
        lead(token);
      }
    }
  }

  /** The lease server. */
  static final class Server extends ModelNode {
    private long token;
    private long expiry;

    Server(ModelTestbed testbed, int id) {
      super(testbed, id);
    }

    @Override
    void receive(int from, Object message) {
      Request request = (Request) message;
      if (now() >= expiry) {
        token++;
      } else if (request.token != token) {
        recordRejection(from, 0, Reason.HELD);
        return;
      }
      expiry = now() + TIMEOUT_MILLIS;
      send(from, new Granted(token, request.sentAt));
    }
  }
}
