package dev.incumbent.coordinators.consul;

import dev.incumbent.codec.Bytes;
import dev.incumbent.election.ElectionName;
import dev.incumbent.store.StoredRecord;
import java.net.URI;
import java.time.Duration;
import java.util.Map;

/** Stores over a server of a test's, and records for them. */
final class Stores {
  static final ElectionName ORDERS = new ElectionName("orders");

  /** The machine may be busy. */
  static final Duration PATIENT = Duration.ofSeconds(20);

  private Stores() {}

  static ConsulLeaseStore open(int port, String prefix, Duration callTimeout) {
    return open("consul://127.0.0.1:" + port + "/" + prefix, callTimeout);
  }

  static ConsulLeaseStore open(String uri, Duration callTimeout) {
    return new ConsulLeaseStore(ConsulAddress.of(URI.create(uri), Map.of()), callTimeout);
  }

  static StoredRecord record(long version, String body) {
    return new StoredRecord(version, version * 10, "holder " + version, Bytes.utf8(body));
  }
}
