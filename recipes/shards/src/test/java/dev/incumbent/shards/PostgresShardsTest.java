package dev.incumbent.shards;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.Incumbent;
import dev.incumbent.LeadOptions;
import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.Freshness;
import dev.incumbent.error.StaleTokenException;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.kit.coordinator.QuiescenceProbe;
import dev.incumbent.kit.store.TcpProxy;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.PostgresServer;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.h2.jdbcx.JdbcConnectionPool;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.postgresql.ds.PGConnectionPoolDataSource;

/** The database itself records each claim and each write, in one sequence. */
@Tag("postgresql")
class PostgresShardsTest {
  private static final int COUNT = 64;

  private static final String SCHEMA =
      """
      CREATE TABLE journal (id bigserial, kind text, scope text, token bigint, member text);
      CREATE FUNCTION note_claim() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
        INSERT INTO journal (kind, scope, token) VALUES ('claim', NEW.scope, NEW.token);
        RETURN NULL; END $$;
      CREATE TRIGGER claims AFTER INSERT OR UPDATE ON incumbent_fence
        FOR EACH ROW WHEN (NEW.token > 0) EXECUTE FUNCTION note_claim()
      """;

  private static final String WRITES_OUTSIDE_THEIR_CLAIM =
      """
      SELECT count(*) FROM (
        SELECT kind, token,
          max(token) FILTER (WHERE kind = 'claim') OVER (PARTITION BY scope ORDER BY id) AS claimed
        FROM journal) entries
      WHERE token IS DISTINCT FROM claimed
      """;

  private static final String TOKENS_OF_TWO_MEMBERS =
      """
      SELECT count(*) FROM (
        SELECT 1 FROM journal GROUP BY scope, token HAVING count(DISTINCT member) > 1) shared
      """;

  private final List<Member> members = new ArrayList<>();
  private PostgresServer server;

  @BeforeEach
  void startDatabase() throws Exception {
    server = PostgresServer.begin();
    JdbcConnectionPool pool = pool(server.url());
    FencedDataSource.of(pool).create();
    try (Connection connection = pool.getConnection();
        Statement statement = connection.createStatement()) {
      statement.execute(SCHEMA);
    }
    pool.dispose();
  }

  @AfterEach
  void stopAll() throws Exception {
    members.forEach(Member::close);
    server.stop();
  }

  @Test
  void fiveMembersSurviveACrashAJoinAndADrainWithTheFewestMoves() throws Exception {
    for (int i = 0; i < 5; i++) {
      members.add(new Member("m" + i));
    }
    Balance.await(shards(0, 1, 2, 3, 4));

    Member crashed = members.get(1);
    int orphans = crashed.shards.owned().size();
    Shard lost = crashed.shards.call(crashed.shards.owned().getFirst(), Shard::current);
    long before = claims();
    crashed.crash();
    Balance.await(shards(0, 2, 3, 4));
    before = assertMoves(before, orphans);
    assertThatThrownBy(
            () -> CurrentLeadership.call(lost.leadership(), () -> members.get(0).write(lost)))
        .isInstanceOf(StaleTokenException.class);

    members.add(new Member("m5"));
    Balance.await(shards(0, 2, 3, 4, 5));
    before = assertMoves(before, COUNT / 5);

    int drained = members.get(2).shards.owned().size();
    members.get(2).shards.close();
    Balance.await(shards(0, 3, 4, 5));
    assertMoves(before, drained);

    assertThat(query("SELECT count(DISTINCT scope) FROM journal WHERE kind = 'write'"))
        .isEqualTo(COUNT);
    assertThat(query(WRITES_OUTSIDE_THEIR_CLAIM)).isZero();
    assertThat(query(TOKENS_OF_TWO_MEMBERS)).isZero();
  }

  @Test
  void fastFailoverRepairsACrashWithoutWaitingForALease() throws Exception {
    for (int i = 0; i < 3; i++) {
      members.add(
          new Member("m" + i, Duration.ofMinutes(1), LeadOptions.defaults().fastFailover()));
    }
    Balance.await(shards(0, 1, 2));
    var elections = members.get(0).incumbent.coordinator().elections();
    Await.until(
        "each member waits in the other slots",
        () ->
            Await.answer(elections.list("tenants/member/", "", 10, Freshness.LINEARIZABLE))
                .value()
                .elections()
                .stream()
                .allMatch(it -> it.view().queue().size() == 2));

    members.get(1).crash();
    Balance.await(shards(0, 2));
    assertThat(
            Await.answer(elections.list("tenants/", "", 100, Freshness.LINEARIZABLE))
                .value()
                .elections())
        .flatMap(it -> it.view().history())
        .extracting(it -> it.reason())
        .contains(EndReason.CRASHED)
        .doesNotContain(EndReason.EXPIRED);
    assertThat(query(WRITES_OUTSIDE_THEIR_CLAIM)).isZero();
  }

  @Test
  void quiescentShardsStayWithTheirOwnersAndMoveAfterACrash() throws Exception {
    Duration ttl = Duration.ofSeconds(10);
    for (int i = 0; i < 2; i++) {
      ClientConfig config = ClientConfig.of("m" + i).withTtl(ttl).withSharedRenewals();
      members.add(new Member("m" + i, config, LeadOptions.defaults()));
    }
    Balance.await(shards(0, 1));
    long before = claims();
    Member survivor = members.get(0);
    var probe =
        new QuiescenceProbe(
            survivor.incumbent.coordinator(), ttl.dividedBy(3), Duration.ofMinutes(2));

    probe.await(new ElectionName("tenants/shard/" + members.get(1).shards.owned().getFirst()));
    assertThat(probe.isQuiescent(new ElectionName("tenants/member/0"))).isFalse();
    assertThat(survivor.shards.status().unowned()).isZero();
    assertThat(claims()).isEqualTo(before);

    members.get(1).crash();
    Balance.await(shards(0));
    assertMoves(before, COUNT / 2);
    assertThat(query(WRITES_OUTSIDE_THEIR_CLAIM)).isZero();
  }

  @Test
  void recoversFromADatabaseOutageThatOutlastsTheLease() throws Exception {
    members.add(new Member("m0"));
    members.add(new Member("m1"));
    Balance.await(shards(0, 1));

    server.stop();
    for (Shards member : shards(0, 1)) {
      Await.until(() -> member.status().unowned() == COUNT);
    }
    server.start();

    Balance.await(shards(0, 1));
    assertThat(query(WRITES_OUTSIDE_THEIR_CLAIM)).isZero();
  }

  private long assertMoves(long claimsBefore, int minimum) throws SQLException {
    long claims = claims();
    assertThat(claims - claimsBefore).isBetween((long) minimum, minimum * 12L / 10);
    return claims;
  }

  private Shards[] shards(Integer... indexes) {
    return List.of(indexes).stream().map(it -> members.get(it).shards).toArray(Shards[]::new);
  }

  private long claims() throws SQLException {
    return query("SELECT count(*) FROM journal WHERE kind = 'claim'");
  }

  private long query(String sql) throws SQLException {
    try (Connection connection = DriverManager.getConnection(server.url());
        Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery(sql)) {
      rows.next();
      return rows.getLong(1);
    }
  }

  private static JdbcConnectionPool pool(String url) {
    PGConnectionPoolDataSource source = new PGConnectionPoolDataSource();
    source.setURL(url);
    return JdbcConnectionPool.create(source);
  }

  /** All its connections lead through a proxy: to the database, a cut is a crash. */
  private final class Member {
    final String name;
    final TcpProxy proxy = new TcpProxy(server.port());
    final FencedDataSource database = FencedDataSource.of(pool(server.url(proxy.port())));
    final Incumbent incumbent;
    final Shards shards;

    Member(String name) throws Exception {
      this(name, Duration.ofSeconds(10), LeadOptions.defaults());
    }

    Member(String name, Duration ttl, LeadOptions options) throws Exception {
      this(name, ClientConfig.of(name).withTtl(ttl), options);
    }

    Member(String name, ClientConfig config, LeadOptions options) throws Exception {
      this.name = name;
      incumbent = Incumbent.connect(server.url(proxy.port()), config);
      shards =
          Shards.of(incumbent, "tenants")
              .count(COUNT)
              .member(name)
              .options(options)
              .fencedBy(database.fence())
              .start(shard -> {
                do {
                  write(shard);
                } while (!shard.stopSignal().await(Duration.ofSeconds(1)));
                write(shard);
              });
    }

    int write(Shard shard) throws SQLException {
      String sql = "INSERT INTO journal (kind, scope, token, member) VALUES ('write', ?, ?, ?)";
      try (Connection connection = database.getConnection();
          PreparedStatement insert = connection.prepareStatement(sql)) {
        insert.setString(1, shard.leadership().election().value());
        insert.setLong(2, shard.leadership().token().value());
        insert.setString(3, name);
        return insert.executeUpdate();
      }
    }

    /**
     * A cut resets one connection after another. Unless all are silent first, the member can notice
     * the loss of its liveness lock and withdraw it, which a dead process cannot.
     */
    void crash() {
      proxy.fallSilent();
      proxy.cut();
    }

    void close() {
      incumbent.close();
      proxy.close();
    }
  }
}
