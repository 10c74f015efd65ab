package dev.incumbent.core.node;

import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.protocol.ServerMessage.RequestRefused;
import dev.incumbent.election.Revocation;
import dev.incumbent.error.FailureCode;

/** A node and clients that ask it for changes. */
abstract class Requesting {
  static final Operation CAMPAIGN = TestClient.campaign(Revocation.AFTER_LEASE);

  final HostHarness node = HostHarness.ofThree("a");

  TestClient opened() {
    node.lead(1);
    return TestClient.open(node, 1, 7, 1, 60_000);
  }

  FailureCode refusal(long stream) {
    return node.take(stream, RequestRefused.class).getFirst().failure().code();
  }
}
