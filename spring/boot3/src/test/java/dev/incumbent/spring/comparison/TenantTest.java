package dev.incumbent.spring.comparison;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.error.RejectedException;
import dev.incumbent.spring.comparison.Shop.Mode;
import dev.incumbent.testing.PostgresServer;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.ManyToOne;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.hibernate.Hibernate;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;

/** T-1 for applications whose transactions choose a tenant on PostgreSQL. */
@Tag("spring")
@Timeout(120)
@Isolated
class TenantTest {
  /** The default schema has another tenant's account with the same id. */
  private static final String SCHEMAS =
      """
      DROP SCHEMA IF EXISTS acme, shared CASCADE; CREATE SCHEMA acme; CREATE SCHEMA shared;
      DELETE FROM account_notes; DELETE FROM account; DELETE FROM branch;
      CREATE TABLE acme.account (LIKE account); CREATE TABLE acme.branch (LIKE branch);
      CREATE TABLE acme.account_notes (LIKE account_notes);
      INSERT INTO branch (id, city) VALUES (1, 'globex city');
      INSERT INTO acme.branch (id, city) VALUES (1, 'acme city');
      INSERT INTO account (id, owner, balance) VALUES (1, 'globex', 9000);
      INSERT INTO acme.account (id, owner, balance) VALUES (1, 'acme', 10);
      INSERT INTO account_notes (account_id, notes) VALUES (1, 'globex note');
      CREATE TABLE shared.account AS TABLE account UNION TABLE acme.account;
      CREATE TABLE shared.branch (LIKE branch); CREATE TABLE shared.account_notes (LIKE account_notes);
      ALTER TABLE shared.account ENABLE ROW LEVEL SECURITY;
      CREATE POLICY tenants ON shared.account USING (owner = current_setting('app.tenant', true));
      GRANT USAGE ON SCHEMA shared TO tenant; GRANT ALL ON ALL TABLES IN SCHEMA shared TO tenant\
      """;

  private static final ThreadLocal<Runnable> HOOK = ThreadLocal.withInitial(() -> () -> {});
  private static final Runnable ACME = sql("SET LOCAL search_path = acme");
  private static final Runnable DEFAULT = () -> {};

  private static PostgresServer server;
  private static Shop shop;
  private static Scenarios steps;

  @Entity(name = "Account")
  public static class Account {
    @Id long id;
    String owner;
    long balance;
    @ManyToOne Branch branch;
    @ElementCollection List<String> notes;

    @Override
    public String toString() {
      return owner + " has " + balance;
    }
  }

  @Entity(name = "Branch")
  public static class Branch {
    @Id long id;
    String city;
  }

  static class Tenants implements TransactionExecutionListener {
    @Override
    public void afterBegin(TransactionExecution transaction, Throwable failure) {
      HOOK.get().run();
    }
  }

  @BeforeAll
  static void start() throws Exception {
    server = PostgresServer.begin(List.of("fsync=off"));
    shop = new Shop(server.url(server.port()), List.of(Tenants.class));
    steps = new Scenarios(shop);
    shop.rows.execute("CREATE ROLE tenant");
  }

  @AfterAll
  static void stop() throws Exception {
    shop.close();
    server.stop();
  }

  @AfterEach
  void reportsNothing() {
    assertThat(shop.misuses()).isEmpty();
    assertThat(shop.warnings).isEmpty();
  }

  @Test
  void t1_theHooksOfTheTransactionManagerChooseTheTenantForTheReread() {
    Runnable throughJpa =
        () -> steps.em.createNativeQuery("SET LOCAL search_path TO acme").executeUpdate();
    Runnable inFunction = sql("DO 'BEGIN SET LOCAL search_path = acme; END'");
    for (Runnable hook : List.of(ACME, throughJpa, inFunction, rowSecurity("acme"))) {
      assertSame("acme has 15", use(hook), TenantTest::load, TenantTest::deposit);
      Runnable inScope = () -> steps.plain(Methods::notSupported, TenantTest::depositInScope);
      assertSame("acme has 15", use(hook), TenantTest::load, inScope, steps.em::clear);
    }
  }

  private static void depositInScope() {
    account();
    deposit();
  }

  @Test
  void t1_theBodySeesAnotherWritersChangeToItsOwnTenant() {
    Runnable change =
        other(
            "UPDATE acme.account SET balance = 100, branch_id = 1;"
                + " INSERT INTO acme.account_notes (account_id, notes) VALUES (1, 'acme note')");
    Runnable check =
        () -> {
          assertThat(account().notes).containsExactly("acme note");
          assertThat(account().branch.city).isEqualTo("acme city");
        };
    Runnable load = () -> steps.tx(() -> Hibernate.initialize(account().notes));
    assertThat(locked(use(ACME), load, change, TenantTest::deposit, check, TenantTest::deposit))
        .isEqualTo("acme has 110");
    Runnable shared = other("UPDATE shared.account SET balance = 100");
    assertThat(locked(use(rowSecurity("acme")), TenantTest::load, shared, TenantTest::deposit))
        .isEqualTo("acme has 105");
  }

  @Test
  void theRereadNeitherFlushesNorClearsTheViewAndStoresNoWriteOfAHook() {
    Runnable hook =
        () -> {
          ACME.run();
          steps.em.createNativeQuery("UPDATE branch SET id = id + 1").executeUpdate();
        };
    Runnable check =
        () -> {
          String stored = "SELECT owner || (SELECT id FROM acme.branch) FROM acme.account";
          assertThat(jdbc().queryForObject(stored, String.class)).isEqualTo("acme2");
        };
    assertSame(
        "unsaved has 10",
        use(hook),
        TenantTest::load,
        () -> account().owner = "unsaved",
        () -> steps.call(Methods::bare, check));
  }

  @Test
  void t1_anotherSchemaOrRoleRejectsTheCall() {
    Runnable role = sql("SET LOCAL search_path = acme; SET LOCAL ROLE tenant");
    Runnable inMethod =
        () ->
            steps.tx(() -> {
              ACME.run();
              account();
            });
    Runnable persist =
        () ->
            steps.tx(() -> {
              ACME.run();
              var branch = new Branch();
              branch.id = 2;
              steps.em.persist(branch);
            });
    assertThat(locked(inMethod, rejected("search_path"))).isEqualTo("acme has 10");
    assertThat(locked(persist, rejected("search_path"))).isEqualTo("globex has 9000");
    assertThat(locked(TenantTest::load, use(ACME), rejected("search_path"), use(DEFAULT)))
        .isEqualTo("globex has 9000");
    assertThat(locked(use(ACME), TenantTest::load, use(role), rejected("role"), use(ACME)))
        .isEqualTo("acme has 10");
    assertSame("acme has 15", TenantTest::load, use(ACME), steps.em::clear, TenantTest::deposit);
  }

  @Test
  void t1_aCustomSettingRejectsTheCallOnlyIfARowDiffersOrIsMissing() {
    for (String other : List.of("globex", "nobody")) {
      assertThat(
              locked(
                  use(rowSecurity("acme")),
                  TenantTest::load,
                  use(rowSecurity(other)),
                  rejected("app.tenant")))
          .isEqualTo("acme has 10");
    }
    var count = new AtomicInteger();
    Runnable audit =
        () -> jdbc().queryForList("SELECT set_config('app.id', ?, true)", "#" + count.addAndGet(1));
    assertSame(
        "globex has 9010", use(audit), TenantTest::load, TenantTest::deposit, TenantTest::deposit);
  }

  @Test
  void aPolicyThatFailsWithoutItsSettingNamesIt() {
    Runnable strict =
        other(
            "ALTER POLICY tenants ON shared.account USING (balance = current_setting('app.n')::int)");
    Runnable hook = rowSecurity("acme");
    Runnable load =
        () ->
            steps.tx(() -> {
              jdbc().execute("SET LOCAL app.n = 10");
              account();
            });
    assertThat(locked(strict, use(hook), load, rejected("app.n"))).isEqualTo("acme has 10");
  }

  /** Quarkus' requests save their entities in the same way. */
  @Test
  void t1_aMergeTakesNoValueFromAnotherTenantsRow() {
    Runnable scope =
        () -> {
          Account account = account();
          steps.call(Methods::bare, () -> {});
          HOOK.set(ACME);
          assertThatThrownBy(() -> steps.tx(() -> steps.em.merge(account)))
              .hasStackTraceContaining("'search_path'");
          assertThat(account).hasToString("globex has 9000");
        };
    assertThat(locked(() -> steps.plain(Methods::notSupported, scope), steps.em::clear))
        .isEqualTo("acme has 10");
  }

  @Test
  void t1_aLaterUpdateTakesNoValueFromAnotherTenantsRow() {
    Runnable update =
        () -> {
          Account account = account();
          account.notes.add("later");
          assertThatThrownBy(() -> steps.tx(() -> {})).hasStackTraceContaining("'search_path'");
          assertThat(account).hasToString("acme has 15");
        };
    assertThat(locked(use(ACME), TenantTest::deposit, use(DEFAULT), update, use(ACME)))
        .isEqualTo("acme has 15");
  }

  @Test
  void anEntityFromOutsideATransactionIsReadOutsideOne() {
    Supplier<Branch> branch = () -> steps.em.find(Branch.class, 1L);
    Runnable check = () -> assertThat(branch.get().city).isEqualTo("moved");
    Runnable move = other("UPDATE branch SET city = 'moved'");
    Runnable find = () -> assertThat(branch.get()).isNotNull();
    assertSame("acme has 15", use(ACME), find, TenantTest::load, TenantTest::deposit);
    assertThat(locked(use(ACME), find, move, TenantTest::deposit, check)).isEqualTo("acme has 15");
  }

  @Test
  void t1_anEntityWhoseTableIsNotFoundIsDetached() {
    Runnable load =
        () ->
            steps.tx(() -> {
              sql("DO 'BEGIN SET LOCAL search_path = acme; END'").run();
              steps.em.find(Branch.class, 1L);
            });
    Runnable hide = other("ALTER TABLE branch RENAME TO hidden");
    Runnable show = other("ALTER TABLE hidden RENAME TO branch");
    Runnable request =
        () -> {
          Branch branch = steps.em.find(Branch.class, 1L);
          steps.body(() -> assertThat(steps.em.contains(branch)).isFalse());
          branch.city = "lost";
          assertThatThrownBy(() -> steps.tx(() -> {})).hasStackTraceContaining("found no table");
        };
    Runnable restoring =
        () -> {
          try {
            request.run();
          } finally {
            show.run();
          }
        };
    assertThat(locked(load, hide, restoring)).isEqualTo("globex has 9000");
  }

  @Test
  void aHookThatFailsLeavesTheRequestUsable() {
    Runnable fail =
        () -> assertThatThrownBy(TenantTest::deposit).hasStackTraceContaining("division by zero");
    assertThat(
            locked(
                use(ACME),
                TenantTest::load,
                use(sql("SELECT 1 / 0")),
                fail,
                use(ACME),
                TenantTest::deposit))
        .isEqualTo("acme has 15");
  }

  private static Runnable rowSecurity(String tenant) {
    return () ->
        jdbc()
            .queryForList(
                "SELECT set_config('search_path', 'shared', true), set_config('role', ?, true),"
                    + " set_config('app.tenant', ?, true)",
                "tenant",
                tenant);
  }

  private static Runnable rejected(String setting) {
    return () ->
        assertThatThrownBy(() -> steps.body(Scenarios::decline))
            .isInstanceOf(RejectedException.class)
            .hasMessageContainingAll("'" + setting + "'", "EntityManager.clear()");
  }

  private static Account account() {
    return steps.em.find(Account.class, 1L);
  }

  private static void load() {
    steps.tx(TenantTest::account);
  }

  private static void deposit() {
    steps.body(() -> account().balance += 5);
  }

  private static Runnable use(Runnable hook) {
    return () -> HOOK.set(hook);
  }

  private static JdbcTemplate jdbc() {
    return shop.context.getBean(JdbcTemplate.class);
  }

  private static Runnable sql(String text) {
    return () -> jdbc().execute(text);
  }

  private static Runnable other(String text) {
    return () -> shop.rows.execute(text);
  }

  private static void assertSame(String expected, Runnable... request) {
    for (Mode mode : List.of(Mode.PLAIN, Mode.LOCK, Mode.LEADER)) {
      assertThat(request(mode, request)).as("%s", mode).isEqualTo(expected);
    }
  }

  private static String locked(Runnable... request) {
    return request(Mode.LOCK, request);
  }

  /** Returns the account as the request sees it at its end. */
  private static String request(Mode mode, Runnable... request) {
    shop.rows.execute(SCHEMAS);
    Supplier<Object> scenario =
        () -> {
          try {
            Stream.of(request).forEach(Runnable::run);
            load();
            return account();
          } catch (AssertionError e) {
            return e;
          } finally {
            HOOK.remove();
          }
        };
    return shop.request(mode, 1, scenario).response();
  }
}
