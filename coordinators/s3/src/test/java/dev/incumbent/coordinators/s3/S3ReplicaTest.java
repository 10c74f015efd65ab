package dev.incumbent.coordinators.s3;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.codec.Bytes;
import dev.incumbent.election.ElectionName;
import dev.incumbent.error.StoreDeniedException;
import dev.incumbent.store.StoredRecord;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A proxy marks the objects as replication does, in its source and in its destination. */
@Tag("s3")
final class S3ReplicaTest {
  private static final ElectionName ORDERS = new ElectionName("orders");

  @Test
  void s2_writesInTheSourceOfAReplicationAndOnlyReadsInItsDestination() throws Exception {
    String prefix = UUID.randomUUID().toString();
    AtomicReference<String> status = new AtomicReference<>("COMPLETED");
    RequestProxy.Quirk marks =
        (_, server) ->
            new String(server.send(), ISO_8859_1)
                .replaceFirst("\r\n", "\r\nx-amz-replication-status: " + status.get() + "\r\n")
                .getBytes(ISO_8859_1);
    try (RequestProxy proxy = new RequestProxy(SeaweedServer.shared().port(), marks);
        S3LeaseStore store =
            S3Stores.open(
                SeaweedServer.url("candidate", proxy.port(), prefix), Duration.ofSeconds(60))) {
      assertThat(write(store, ORDERS, 0)).isTrue();
      assertThat(write(store, ORDERS, 1)).isTrue();

      status.set("REPLICA");
      assertThatThrownBy(() -> write(store, ORDERS, 2))
          .isInstanceOf(StoreDeniedException.class)
          .hasMessageContaining(" is a replica");
      assertThatThrownBy(() -> write(store, new ElectionName("new"), 0))
          .isInstanceOf(StoreDeniedException.class);
      assertThat(store.read(ORDERS).orElseThrow().version()).isEqualTo(2);

      // Replication was enabled after the id had been written.
      SeaweedServer.shared().delete(prefix + "/coordinator");
      assertThatThrownBy(store::ping).hasMessageContaining(" is a replica");
      assertThatThrownBy(() -> write(store, ORDERS, 2)).hasMessageContaining(" is a replica");

      status.set("PENDING");
      assertThat(write(store, ORDERS, 2)).isTrue();
    }
  }

  private static boolean write(S3LeaseStore store, ElectionName election, long ifVersion) {
    return store.compareAndSet(
        election, ifVersion, new StoredRecord(ifVersion + 1, 1, "a", Bytes.EMPTY));
  }
}
