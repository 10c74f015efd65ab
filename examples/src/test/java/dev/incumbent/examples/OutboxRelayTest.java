package dev.incumbent.examples;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.Incumbent;
import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Freshness;
import dev.incumbent.examples.OutboxRelay.Broker;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.PostgresServer;
import java.io.IOException;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.postgresql.ds.PGSimpleDataSource;

@Tag("postgresql")
final class OutboxRelayTest {
  private final PGSimpleDataSource database = new PGSimpleDataSource();
  private final List<OutboxRelay> replicas = new ArrayList<>();
  private final List<String> published = new CopyOnWriteArrayList<>();
  private PostgresServer server;

  @BeforeEach
  void createOutbox() throws Exception {
    server = PostgresServer.begin();
    database.setURL(server.url());
    execute(
        "CREATE TABLE outbox"
            + " (id BIGINT GENERATED ALWAYS AS IDENTITY PRIMARY KEY, payload TEXT NOT NULL)");
  }

  @AfterEach
  void stop() throws Exception {
    replicas.forEach(OutboxRelay::close);
    server.stop();
  }

  @Test
  void publishesEveryMessageInOrderAlthoughTheBrokerFails() throws Exception {
    execute("INSERT INTO outbox (payload) VALUES ('a'), ('b'), ('c')");
    AtomicBoolean failed = new AtomicBoolean();
    Broker failsOnce =
        message -> {
          if (message.payload().equals("b") && !failed.getAndSet(true)) {
            throw new IOException("The broker is down.");
          }
          published.add(message.payload());
        };

    start(failsOnce);
    start(failsOnce);

    awaitEmptyOutbox();
    assertThat(published).containsExactly("a", "b", "c");
  }

  @Test
  void publishesAnOlderIdThatCommitsLate() throws Exception {
    start(message -> published.add(message.payload()));
    try (Connection slow = database.getConnection();
        Statement statement = slow.createStatement()) {
      slow.setAutoCommit(false);
      statement.execute("INSERT INTO outbox (payload) VALUES ('a')");
      execute("INSERT INTO outbox (payload) VALUES ('b')");
      awaitEmptyOutbox();
      slow.commit();
    }

    awaitEmptyOutbox();
    assertThat(published).containsExactly("b", "a");
  }

  @Test
  void aReplacedLeaderRepeatsOnlyTheMessageThatItWasPublishing() throws Exception {
    execute("INSERT INTO outbox (payload) VALUES ('a'), ('b'), ('c')");
    CountDownLatch stalled = new CountDownLatch(1);
    CountDownLatch resumed = new CountDownLatch(1);
    start(message -> {
      CurrentLeadership.find().orElseThrow().giveUp("stalled"); // as if its lease had expired
      stalled.countDown();
      Await.until(resumed);
      published.add("late " + message.payload());
    });
    Await.until(stalled);
    start(message -> published.add(message.payload()));
    awaitEmptyOutbox();

    resumed.countDown();

    try (Incumbent observer = Incumbent.connect(database)) {
      Await.until("the late message is published", () -> published.contains("late a"));
      Await.until("the former leader's work has returned", () -> hasStandby(observer));
    }
    assertThat(published).containsExactly("a", "b", "c", "late a");
  }

  private void start(Broker broker) throws SQLException {
    replicas.add(new OutboxRelay(database, broker));
  }

  private static boolean hasStandby(Incumbent observer) throws Exception {
    var elections = observer.coordinator().elections();
    return Await.answer(elections.find(new ElectionName("outbox"), Freshness.LINEARIZABLE))
        .value()
        .filter(it -> !it.view().queue().isEmpty())
        .isPresent();
  }

  private void awaitEmptyOutbox() {
    Await.until(
        "the outbox is empty",
        () -> {
          try (Connection connection = database.getConnection();
              Statement statement = connection.createStatement();
              ResultSet rows = statement.executeQuery("SELECT id FROM outbox")) {
            return !rows.next();
          }
        });
  }

  private void execute(String sql) throws SQLException {
    try (Connection connection = database.getConnection();
        Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }
}
