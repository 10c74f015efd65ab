package dev.incumbent.coordinators.mongodb;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.incumbent.codec.Bytes;
import dev.incumbent.election.BackendReport;
import dev.incumbent.election.BackendReport.Durability;
import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.Candidacy;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Leadership;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.spi.Coordinators;
import dev.incumbent.store.LeaseStore;
import dev.incumbent.store.StoredRecord;
import dev.incumbent.testing.Await;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.bson.Document;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The driver follows the primary of a replica set of three. */
@Tag("mongodb")
final class MongoFailoverTest {
  /** Longer than the replica set takes to elect a primary, also on a busy machine. */
  private static final ClientConfig CONFIG =
      ClientConfig.ofThisProcess().withTtl(Duration.ofSeconds(60));

  @Test
  void s2_aLeadershipOutlivesThePrimary() throws Exception {
    try (MongoReplicaSet servers = new MongoReplicaSet();
        Coordinator one = Coordinators.connect(servers.urlOfAll(), CONFIG);
        Coordinator two = Coordinators.connect(servers.urlOfAll(), CONFIG)) {
      CompletableFuture<Leadership> led = new CompletableFuture<>();
      CompletableFuture<Leadership> next = new CompletableFuture<>();
      Candidacy candidacy = campaign(one, "a", led);
      Leadership first = Await.answer(led);
      var _ = campaign(two, "b", next);

      servers.killPrimary();
      Duration left = first.remaining();
      Await.until("a renewal succeeds", () -> first.remaining().compareTo(left) > 0);
      assertThat(first.stopSignal().cause()).isEmpty();
      assertThat(next).isNotDone();

      candidacy.close();
      assertThat(Await.answer(next).token().value()).isGreaterThan(first.token().value());
    }
  }

  @Test
  void reportsAUriThatDoesNotFollowThePrimary() throws Exception {
    Duration patient = Duration.ofSeconds(60);
    try (MongoReplicaSet servers = new MongoReplicaSet();
        LeaseStore all = MongoStores.open(servers.urlOfAll(), patient);
        LeaseStore primary = MongoStores.open(servers.urlOfOne(true), patient);
        LeaseStore secondary = MongoStores.open(servers.urlOfOne(false), Duration.ofSeconds(5))) {
      assertThat(all.inspect().durability()).isEqualTo(Durability.DURABLE);
      BackendReport report = primary.inspect();
      assertThat(report.durability()).isEqualTo(Durability.AT_RISK);
      assertThat(report.remedy()).contains("replicaSet=rs ");
      assertThatThrownBy(secondary::clusterId).hasMessageContaining("replicaSet=rs ");
    }
  }

  @Test
  void namesTheMissingMemberOfASetWithAnArbiter() throws Exception {
    List<MongoServer> members = new ArrayList<>();
    try {
      for (int i = 0; i < 3; i++) {
        members.add(new MongoServer("--replSet", "rs"));
        members.get(i).launch();
      }
      members.getFirst().initiate(members, members.get(2));
      String url = "mongodb://" + members.getFirst().host() + "/elections?replicaSet=rs";
      try (LeaseStore store = MongoStores.open(url, Duration.ofSeconds(3))) {
        Await.until(() -> catchThrowable(store::ping) == null);
        boolean isFirst = MongoServer.isPrimary(members.getFirst().run(new Document("hello", 1)));
        MongoServer secondary = members.get(isFirst ? 1 : 0);
        secondary.stop();
        Await.until(() ->
            String.valueOf(catchThrowable(store::ping))
                .matches("(?s).*no majority .* arbiter .* " + secondary.host() + "\\. .*"));
      }
    } finally {
      members.forEach(MongoServer::stop);
    }
  }

  @Test
  void writesWithAUriThatLimitsThePoolToOneConnection() throws Exception {
    MongoServer server = MongoServer.shared();
    String url = server.url(server.port(), MongoServer.newDatabase()) + "&maxPoolSize=1";
    try (MongoLeaseStore store = MongoStores.open(url, Duration.ofSeconds(3))) {
      Queue<ElectionName> changes = new ConcurrentLinkedQueue<>();
      store.onChange(changes::add);
      AtomicInteger names = new AtomicInteger();
      StoredRecord record = new StoredRecord(1, 1, "a", Bytes.EMPTY);
      Await.until(() ->
          store.compareAndSet(new ElectionName("e" + names.incrementAndGet()), 0, record)
              && changes.size() > 3);
    }
  }

  private static Candidacy campaign(
      Coordinator coordinator, String name, CompletableFuture<Leadership> led) {
    return coordinator.campaign(
        CampaignConfig.of(new ElectionName("orders"), new CandidateName(name)).build(),
        leadership -> {
          led.complete(leadership);
          leadership.stopSignal().await();
        });
  }
}
