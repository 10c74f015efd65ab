package dev.incumbent.coordinators.etcd;

import dev.incumbent.codec.Bytes;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.kit.store.StoreUnderTest;
import dev.incumbent.store.StoreCapabilities;
import dev.incumbent.store.StoredRecord;
import dev.incumbent.testing.EtcdServer;
import java.net.URI;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/** Stores of records in a test's etcd. */
final class EtcdStores {
  /** A JVM option. Without it, Netty logs a warning on a host that has only loopback. */
  static final String MACHINE_ID = "-Dio.netty.machineId=02:00:00:00:00:01";

  /** Patient: the machine may be busy. */
  static final Duration PATIENT = Duration.ofSeconds(30);

  private EtcdStores() {}

  /** A prefix of that server's that has no keys yet. */
  static String newPlace(EtcdServer server) {
    return "etcd://127.0.0.1:" + server.port() + "/" + UUID.randomUUID();
  }

  static StoreUnderTest underTest(EtcdServer server) {
    String prefix = "/" + UUID.randomUUID();
    return StoreUnderTest.at(
            server.port(), (port, call) -> open("etcd://127.0.0.1:" + port + prefix, call))
        .damagedBy(election -> server.ctl("put", prefix + "/election:" + election, "foreign"))
        .deletedBy(election -> server.ctl("del", prefix + "/election:" + election));
  }

  static EtcdLeaseStore open(String uri) {
    return open(uri, PATIENT);
  }

  static EtcdLeaseStore open(String uri, Duration call) {
    return new EtcdLeaseStore(
        EtcdAddress.of(URI.create(uri), Map.of()), call, EtcdLeaseStore.CAPABILITIES);
  }

  /** One that looks only once an hour, unless it is told. */
  static EtcdLeaseStore polledHourly(String uri) {
    return new EtcdLeaseStore(
        EtcdAddress.of(URI.create(uri), Map.of()),
        PATIENT,
        new StoreCapabilities(true, Duration.ofHours(1), Duration.ofSeconds(1)));
  }

  /** Repeats the calls, for up to a minute, while etcd is out of reach. */
  static void awaitAnswer(Runnable calls) throws InterruptedException {
    long deadlineNanos = System.nanoTime() + TimeUnit.MINUTES.toNanos(1);
    while (true) {
      try {
        calls.run();
        return;
      } catch (IncumbentException | CompletionException e) {
        if (System.nanoTime() - deadlineNanos > 0) {
          throw e;
        }
        TimeUnit.MILLISECONDS.sleep(50);
      }
    }
  }

  static StoredRecord record(long version, String body) {
    return new StoredRecord(version, Math.abs(version), "holder " + version, Bytes.utf8(body));
  }
}
