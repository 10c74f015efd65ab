package dev.incumbent.hibernate.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.hibernate.internal.BodySessions.ViewTransactions;
import dev.incumbent.testing.MysqlServer;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.Id;
import jakarta.persistence.Table;
import java.sql.Statement;
import java.util.List;
import org.hibernate.Session;
import org.hibernate.SessionFactory;
import org.hibernate.annotations.DynamicInsert;
import org.hibernate.cfg.Configuration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** T-1 for views, missing tables and altered values. The starter's tests cover PostgreSQL. */
@Timeout(300)
class OtherDatabasesTest {
  private static final String TABLES =
      """
      CREATE TABLE bill (id bigint PRIMARY KEY, status varchar(9) DEFAULT 'NEW', weight float(24));
      CREATE VIEW due AS SELECT row_number() OVER (ORDER BY b.id) AS id, status FROM bill b\
      """;

  @Entity
  @Table(name = "bill")
  @DynamicInsert
  public static class Bill {
    @Id long id = 1;
    String status;
    double weight = 0.123456789;
  }

  @Entity
  @Table(name = "due")
  public static class Due {
    @Id long id;
    String status;
  }

  @Entity
  @Table(name = "report")
  public static class Report {
    @Id long id;
  }

  @Test
  void t1_holdsOnH2() {
    check("jdbc:h2:mem:other-databases");
  }

  @Test
  @Tag("mariadb")
  void t1_holdsOnMariadb() throws Exception {
    check(MysqlServer.mariadb());
  }

  @Test
  @Tag("mysql")
  void t1_holdsOnMysql() throws Exception {
    check(MysqlServer.realMysql());
  }

  private static void check(MysqlServer server) throws Exception {
    try {
      check(server.url(server.port()));
    } finally {
      server.stop();
    }
  }

  private static void check(String url) {
    try (SessionFactory factory =
            new Configuration()
                .addAnnotatedClass(Bill.class)
                .addAnnotatedClass(Due.class)
                .addAnnotatedClass(Report.class)
                .setProperty("jakarta.persistence.jdbc.url", url)
                .setProperty("hibernate.connection.autocommit", "true")
                .buildSessionFactory();
        Session view = factory.openSession()) {
      execute(factory, TABLES);
      var bill = new Bill();
      body(view, () -> transaction(view, () -> view.persist(bill)));
      assertThat(bill.status).isNull();
      for (String status : List.of("PAID", "SENT")) {
        transaction(
            view,
            () -> {
              bill.status = status;
              bill.weight += 0.1;
            });
      }

      Report report = view.createNativeQuery("SELECT 1 AS id", Report.class).getSingleResult();
      execute(factory, "UPDATE bill SET status = 'OPEN'");
      body(view, () -> assertThat(bill.status).isEqualTo("OPEN"));
      assertThat(view.contains(report)).isFalse();

      Due due = view.find(Due.class, 1L);
      execute(factory, "INSERT INTO bill VALUES (0, 'EARLIER', 0)");
      assertThatThrownBy(() -> body(view, () -> {})).hasMessageContaining("@Immutable");
      assertThat(due.status).isEqualTo("OPEN");
    }
  }

  private static void body(EntityManager view, Runnable body) {
    try (var sessions = new BodySessions(() -> List.of(view), ViewTransactions.NONE, false, null)) {
      body.run();
      sessions.finish();
    }
  }

  private static void transaction(EntityManager view, Runnable work) {
    view.getTransaction().begin();
    work.run();
    view.getTransaction().commit();
  }

  private static void execute(SessionFactory factory, String script) {
    factory.inTransaction(session ->
        session.doWork(connection -> {
          try (Statement statement = connection.createStatement()) {
            for (String sql : script.split(";", -1)) {
              statement.execute(sql);
            }
          }
        }));
  }
}
