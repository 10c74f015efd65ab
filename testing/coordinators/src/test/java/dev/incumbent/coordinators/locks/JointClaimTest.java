package dev.incumbent.coordinators.locks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.Incumbent;
import dev.incumbent.LeadOptions;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.fence.jdbc.TableProtection;
import dev.incumbent.locks.Locks;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.testing.Await;
import dev.incumbent.testing.PgBouncer;
import dev.incumbent.testing.PostgresServer;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.ds.PGSimpleDataSource;

/** Which grants claim the fence, and in which table (S-4). */
@Tag("postgresql")
final class JointClaimTest extends JointClaimFixture {
  @Test
  @Tag("ci")
  void claimsKnownAndNewKeysAndNamedLocks() throws Exception {
    Replica a = joined();
    AtomicInteger key = new AtomicInteger();
    Await.until(() -> a.writesJointly(key.incrementAndGet()));
    var named = Locks.builder(a.incumbent, "report").fencedBy(a.database.fence()).buildNamed();
    Await.until(() -> named.call(WAIT, _ -> isJoint("report")));

    // The same election and fence, but not a lock.
    CompletableFuture<Boolean> led = new CompletableFuture<>();
    var _ =
        a.incumbent.lead(
            "report",
            LeadOptions.defaults().fencedBy(a.database.fence()),
            it -> {
              led.complete(isJoint("report"));
              it.stopSignal().await();
            });
    assertThat(Await.answer(led)).isFalse();
  }

  @Test
  void leavesNothingOnPgBouncersServerConnection() throws Exception {
    PgBouncer pooler = PgBouncer.before(server.port());
    closeLater(pooler);
    DataSource pool = pool(server.url(pooler.port()));
    Replica a = joined(pool);
    for (int i = 0; i < 8; i++) {
      a.awaitJoint();
    }
    assertThat(sql(pool, "SELECT FROM pg_prepared_statements")).isFalse();
    assertThat(sql(pool, "SELECT WHERE current_setting('statement_timeout') = '0'")).isTrue();
  }

  @Test
  void s14_admitsTheHolderToAProtectedTable() throws Exception {
    sql(TableProtection.of("entry").locks("orders").sql());
    joined().write(1);
    assertThatThrownBy(() -> sql("INSERT INTO entry VALUES (0)")).hasMessageContaining("no grant");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void followsARouterToACopyOfTheDatabase(boolean isOtherServer) throws Exception {
    // In a copy, the table has the same object id.
    sql(
        pool(server.url().replace("/postgres?", "/template1?")),
        "CREATE DATABASE copy TEMPLATE postgres");
    PostgresServer other = isOtherServer ? server.lagging() : server;
    closeLater(other::destroy);
    DataSource copy =
        pool(isOtherServer ? other.url() : other.url().replace("/postgres?", "/copy?"));
    Router router = new Router(pool(server.url()));
    Replica a = joined(router);

    router.target = copy;
    for (int key : List.of(0, 0, 1)) {
      assertThat(
              a.locks.<Boolean, SQLException>call(
                  key, WAIT, it -> sql(copy, claimOf(it, "public"))))
          .isTrue();
      a.write(key);
    }
    assertThat(sql("SELECT FROM incumbent_fence WHERE scope = '" + a.locks.electionOf(1) + "'"))
        .isFalse();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void followsASearchPathThatChangesOnOpenConnections(int key) throws Exception {
    FencedDataSource.builder(admin).schema("tenant").build().create();
    Router router = new Router(pool(server.url()));
    Replica a = joined(router);
    a.awaitJoint();

    router.setup = "SET search_path = tenant, public";
    assertThat(a.locks.<Boolean, SQLException>call(key, WAIT, it -> sql(claimOf(it, "tenant"))))
        .isTrue();
    a.write(key);
  }

  @Test
  void recoversFromANewTableThatHidesTheClaimedOne() throws Exception {
    Router router = new Router(pool(server.url()));
    Replica a = joined(router);
    FencedDataSource.builder(admin).schema("tenant").build().create();
    router.setup = "SET search_path = tenant, public";
    sql("TRUNCATE entry");
    try {
      a.write(0);
    } catch (IncumbentException _) {
      assertThat(sql("SELECT FROM entry")).isFalse();
    }
    assertThat(sql("SELECT FROM tenant.incumbent_fence WHERE token = " + a.write(0))).isTrue();
  }

  @Test
  void keepsSeveralFencesAndClustersOfOneDataSourceApart() throws Exception {
    DataSource pool = pool(server.url());
    Replica a = joined(pool);
    FencedDataSource tenant = FencedDataSource.builder(pool).schema("tenant").build();
    tenant.create();
    Incumbent other = Incumbent.connect(pool, ClientConfig.of("other"), "tenant");
    closeLater(other);
    for (Locks.Builder group :
        List.of(Locks.builder(other, "orders"), Locks.builder(a.incumbent, "bills"))) {
      Locks locks = group.wide().fencedBy(tenant.fence()).build();
      for (int key : List.of(1, 1, 2)) {
        boolean isOnlyThere =
            locks.call(key, WAIT, it -> sql(claimOf(it, "tenant")) && !sql(claimOf(it, "public")));
        assertThat(isOnlyThere).isTrue();
        a.write(key);
      }
    }

    var second = FencedDataSource.builder(pool).schema("tenant").name("second").build().fence();
    Locks both = Locks.builder(a.incumbent, "both").fencedBy(a.database.fence(), second).build();
    for (int key : List.of(1, 1, 1, 2)) {
      boolean isInBoth =
          both.call(key, WAIT, it -> sql(claimOf(it, "tenant")) && sql(claimOf(it, "public")));
      assertThat(isInBoth).isTrue();
    }
  }

  @Test
  void worksIfTheElectionsRoleHasNoPrivilegeOnTheFence() throws Exception {
    sql(
        "CREATE ROLE elector LOGIN; GRANT ALL ON incumbent_election, incumbent_coordinator TO elector");
    DataSource elector = pool(server.url().replace("user=postgres", "user=elector"));
    Thread caller = Thread.currentThread();
    @SuppressWarnings("serial") // It is never serialized.
    DataSource byThread =
        new PGSimpleDataSource() {
          @Override
          public Connection getConnection() throws SQLException {
            Thread own = Thread.currentThread();
            boolean isFence = own.equals(caller) || own.getName().startsWith("incumbent-claim");
            return (isFence ? admin : elector).getConnection();
          }
        };
    Replica a = new Replica(byThread, WAIT);
    for (int i = 0; i < 3; i++) {
      assertThat(a.writesJointly(0)).isFalse();
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "ALTER ROLE postgres SET default_transaction_isolation = serializable",
        "CREATE RULE audit AS ON INSERT TO incumbent_fence DO ALSO NOTIFY audit",
        "CREATE TRIGGER audit BEFORE UPDATE ON incumbent_fence FOR EACH ROW EXECUTE FUNCTION suppress_redundant_updates_trigger()"
      })
  void claimsSeparatelyWhereItCouldHarmTheBatch(String setup) throws Exception {
    sql(setup);
    Replica a = new Replica(pool(server.url()), WAIT);
    for (int key : List.of(0, 0, 1)) {
      assertThat(a.writesJointly(key)).isFalse();
    }
  }
}
