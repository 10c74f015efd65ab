package dev.incumbent.hibernate.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.hibernate.internal.BodySessions.ViewTransactions;
import dev.incumbent.testing.MysqlServer;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.Id;
import java.util.List;
import org.hibernate.SessionFactory;
import org.hibernate.cfg.Configuration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** T-1 under REPEATABLE READ, where a plain query shows a transaction only its snapshot. */
@Tag("mariadb")
@Timeout(300)
class MariadbSnapshotTest {
  @Entity(name = "Purchase")
  public static class Purchase {
    @Id long id = 1;
    int amount;
    boolean mailed;
  }

  @Test
  void t1_aLaterUpdateKeepsAWriteFromAfterItsSnapshot() throws Exception {
    MysqlServer server = MysqlServer.mariadb();
    try (SessionFactory factory =
            new Configuration()
                .addAnnotatedClass(Purchase.class)
                .setProperty("jakarta.persistence.jdbc.url", server.url(server.port()))
                .setProperty("hibernate.hbm2ddl.auto", "create-only")
                .buildSessionFactory();
        EntityManager view = factory.createEntityManager()) {
      factory.inTransaction(it -> it.persist(new Purchase()));
      Purchase order = view.find(Purchase.class, 1L);
      try (var sessions =
          new BodySessions(() -> List.of(view), ViewTransactions.NONE, false, null)) {
        sessions.finish();
      }
      view.getTransaction().begin();
      view.createQuery("select count(*) from Purchase").getSingleResult();
      factory.inTransaction(it -> it.find(Purchase.class, 1L).amount = 10);

      order.mailed = true;
      view.getTransaction().commit();

      Purchase stored = factory.fromSession(it -> it.find(Purchase.class, 1L));
      assertThat(stored.amount).isEqualTo(10);
      assertThat(stored.mailed).isTrue();
    } finally {
      server.stop();
    }
  }
}
