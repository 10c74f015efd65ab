package dev.incumbent.coordinators.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.election.ElectionName;
import dev.incumbent.error.OutcomeUnknownException;
import dev.incumbent.kit.coordinator.Patience;
import dev.incumbent.kit.store.StoreServer;
import dev.incumbent.kit.store.TcpProxy;
import java.time.Duration;
import java.util.UUID;

/** A write that takes effect and whose answer never comes. */
final class LostReply {
  private LostReply() {}

  static void check(StoreServer server, StoreTimeouts timeouts) throws Exception {
    check(server, timeouts, "second");
  }

  /**
   * @param said what of the write can be read on its way to the server
   */
  static void check(StoreServer server, StoreTimeouts timeouts, String said) throws Exception {
    ElectionName election = new ElectionName("lost-reply-" + UUID.randomUUID());
    try (TcpProxy proxy = new TcpProxy(server.port());
        JdbcLeaseStore direct = Stores.open(server.url());
        JdbcLeaseStore store = Stores.open(server.url(proxy.port()), timeouts)) {
      assertThat(direct.compareAndSet(election, 0, Stores.record(1, "first"))).isTrue();
      Stores.connect(store);
      assertThat(store.read(election)).contains(Stores.record(1, "first"));
      proxy.swallowRepliesTo(said);
      assertThatThrownBy(() -> store.compareAndSet(election, 1, Stores.record(2, "second")))
          .isInstanceOf(OutcomeUnknownException.class)
          .hasMessageContaining("is unknown")
          .hasMessageNotContaining("not-to-be-shown");
      // A busy server may commit it only after it was given up.
      Patience patience = new Patience(Duration.ofSeconds(30));
      boolean _ = patience.sees(() -> direct.read(election).orElseThrow().version() > 1);
      assertThat(direct.read(election)).contains(Stores.record(2, "second"));
      proxy.mend();
      Stores.connect(store);
      assertThat(store.compareAndSet(election, 1, Stores.record(3, "third"))).isFalse();
      assertThat(store.read(election)).contains(Stores.record(2, "second"));
    }
  }
}
