package dev.incumbent.coordinators.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.codec.Bytes;
import dev.incumbent.election.ElectionName;
import dev.incumbent.error.UnavailableException;
import dev.incumbent.store.StoredRecord;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** TLS by the JDK's own, without the native parts that ZooKeeper brings for it. */
@Tag("zookeeper")
final class EncryptedTest {
  private static final ElectionName ORDERS = new ElectionName("orders");

  @TempDir Path directory;

  @BeforeAll
  static void begin() {
    QuietLogs.begin();
  }

  @Test
  void keepsElectionsOnAServerThatSpeaksTlsAlone() throws Exception {
    try (EncryptedServer server = EncryptedServer.begin(directory)) {
      System.setProperty("zookeeper.ssl.trustStore.location", server.certificate().toString());
      StoredRecord record = new StoredRecord(1, 1, "anna", Bytes.utf8("x"));
      try (ZooKeeperLeaseStore store =
          ZooKeeperServer.open(server.url("?tls=true"), Duration.ofSeconds(60))) {
        assertThat(store.compareAndSet(ORDERS, 0, record)).isTrue();
        assertThat(store.read(ORDERS)).contains(record);
      }
      try (ZooKeeperLeaseStore plain =
          ZooKeeperServer.open(server.url(""), Duration.ofSeconds(1))) {
        assertThatThrownBy(() -> plain.read(ORDERS)).isInstanceOf(UnavailableException.class);
      }
    } finally {
      System.clearProperty("zookeeper.ssl.trustStore.location");
    }
  }
}
