package dev.incumbent.coordinators.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.client.store.RangeScans.NameRange;
import dev.incumbent.client.store.StoreCoordinators;
import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Freshness;
import dev.incumbent.election.internal.LockNames;
import dev.incumbent.error.UnavailableException;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.testing.Await;
import java.sql.Connection;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** Counts the rows that each periodic or first-use statement reads beside ten full wide groups. */
abstract class LargeTableContract {
  private static final int FEW = 10;
  private static final int RANGE = NameQuery.RANGE_ROWS + FEW;
  private static final List<String> HELD =
      List.of(
          "g0/lock/008191", "g0/lock/008192", "g4/lock/065535", "g5/lock/000000", "g9/lock/065535");

  abstract String emptyDatabase() throws Exception;

  /** Inserts the vacant elections of the groups g0 to g9. */
  abstract String fill();

  abstract String analyze();

  /** Takes minutes to return a column named election. */
  abstract String slowQuery();

  /** A counter of the rows that the store's only connection has read. */
  abstract long rowsRead(JdbcLeaseStore store);

  static String query(JdbcLeaseStore store, String sql) {
    return store.calls.reading(
        it -> {
          try (Statement statement = it.connection().createStatement()) {
            return Stores.rows(statement.executeQuery(sql)).getFirst();
          }
        },
        "a counter");
  }

  final <T> T reads(JdbcLeaseStore store, int most, String what, Supplier<T> call) {
    long before = rowsRead(store);
    T result = call.get();
    long rows = rowsRead(store) - before;
    System.out.println(what + ": " + rows + " rows");
    assertThat(rows).as(what).isBetween(0L, (long) most);
    return result;
  }

  @Test
  final void noStatementReadsMoreThanOneRange() throws Exception {
    String url = emptyDatabase();
    try (JdbcLeaseStore store = Stores.open(url, new StoreTimeouts(Duration.ofMinutes(1)))) {
      // Plans are kept from when the table was empty.
      for (int i = 0; i < 3; i++) {
        countShortStatements(store, "empty" + i);
      }
      String names = "('" + String.join("', '", HELD) + "')";
      Stores.execute(
          url,
          fill(),
          "UPDATE incumbent_election SET holder = 'a#lock' WHERE election IN " + names);
      countShortStatements(store, "full");
      countSweep(store);
      Stores.execute(url, analyze());
      countShortStatements(store, "analyzed");
      countSweep(store);
    }
  }

  private void countShortStatements(JdbcLeaseStore store, String newName) {
    reads(
        store,
        FEW,
        "ping",
        () -> {
          store.ping();
          return true;
        });
    for (String group : List.of("a", "g0", "g5", "z")) {
      String prefix = LockNames.prefix(group);
      reads(store, FEW, "width", () -> store.list(prefix, "", 1));
      reads(store, FEW, "width", () -> store.list(prefix, LockNames.wideEnd(group), 1));
      reads(store, FEW, "width", () -> store.list(prefix + "0", prefix + "00000", 1));
    }
    reads(store, FEW, "small prefix", () -> store.list("a_b/member/", "", 1_000));
    reads(store, 1_000 + FEW, "page", () -> store.list("", "", 1_000));
    ElectionName name = new ElectionName("z" + newName);
    reads(store, FEW, "read", () -> store.sightLater(name).toCompletableFuture().join());
    for (long version : List.of(0L, 1L)) {
      var next = Stores.record(version + 1, "x");
      reads(
          store,
          FEW,
          "write",
          () ->
              store
                  .compareAndSetLater(name, version, next, Optional.empty())
                  .toCompletableFuture()
                  .join());
    }
  }

  int sweepRangeRows() {
    return RANGE;
  }

  private void countSweep(JdbcLeaseStore store) {
    long before = rowsRead(store);
    assertThat(sweep(store, 1_000)).containsExactlyInAnyOrderElementsOf(HELD);
    assertThat(rowsRead(store) - before).isBetween(655_360L, 750_000L);
    assertThat(sweep(store, 1)).isEqualTo(HELD);
    reads(
        store,
        RANGE,
        "held of a group",
        () -> store.scanHeld("g5/lock/0", "g5/lock/020000", 100, false));
  }

  private List<String> sweep(JdbcLeaseStore store, int limit) {
    List<String> held = new ArrayList<>();
    Optional<String> next = Optional.of("");
    while (next.isPresent()) {
      String after = next.get();
      // Outside a wide group, another statement finds the end of the range.
      int most = LockNames.parse(after).isPresent() ? RANGE : RANGE + sweepRangeRows();
      NameRange range = reads(store, most, "range", () -> store.scanHeld("", after, limit, true));
      range.names().forEach(it -> held.add(it.value()));
      next = range.names().size() == limit ? Optional.of(held.getLast()) : range.end();
    }
    return held;
  }

  @Test
  final void fillsAPageFromSeveralRanges() throws Exception {
    ClientConfig config = ClientConfig.of("a").withTtl(Duration.ofMinutes(1));
    try (Coordinator client =
        StoreCoordinators.connect(Stores.open(emptyDatabase()), config, "db")) {
      for (String name : HELD) {
        var campaign = CampaignConfig.of(new ElectionName(name), new CandidateName("a")).build();
        var leads = new CompletableFuture<Boolean>();
        client.campaign(
            campaign,
            it -> {
              leads.complete(true);
              it.stopSignal().await();
            });
        Await.answer(leads);
      }
      for (int limit : List.of(2, 4, 100)) {
        var page = Await.answer(client.elections().list("", "", limit, Freshness.LINEARIZABLE));
        assertThat(page.value().elections())
            .map(it -> it.view().election().value())
            .isEqualTo(HELD.stream().limit(limit).toList());
      }
    }
  }

  @Test
  final void keepsItsConnectionsWhenAScanTimesOut() throws Exception {
    String url = emptyDatabase();
    try (JdbcLeaseStore store = Stores.open(url)) {
      Connection before = store.calls.reading(it -> it.connection(), "the connection");
      Stores.execute(
          url, "DROP TABLE incumbent_election", "CREATE VIEW incumbent_election AS " + slowQuery());
      assertThatThrownBy(() -> store.scanHeld("", "", 1, true))
          .isInstanceOf(UnavailableException.class)
          .hasMessageFindingMatch("statement.time");
      assertThat(before.isClosed()).isFalse();

      Connection other =
          store.calls.reading(_ -> store.calls.reading(it -> it.connection(), "a"), "b");
      before.setNetworkTimeout(Runnable::run, 1);
      assertThatThrownBy(() -> store.scanHeld("", "", 1, true))
          .isInstanceOf(UnavailableException.class);
      assertThat(before.isClosed()).isTrue();
      assertThat(other.isClosed()).isFalse();
    }
  }
}
