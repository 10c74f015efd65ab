package shop;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.quarkus.ClusterLock;
import dev.incumbent.quarkus.LeaderOnly;
import io.quarkus.arc.Arc;
import io.quarkus.hibernate.orm.panache.PanacheEntityBase;
import io.quarkus.narayana.jta.QuarkusTransaction;
import io.quarkus.test.QuarkusExtensionTest;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.inject.Inject;
import jakarta.persistence.Cacheable;
import jakarta.persistence.Column;
import jakarta.persistence.ElementCollection;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.Id;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.hibernate.SessionFactory;
import org.hibernate.annotations.Immutable;
import org.hibernate.annotations.Subselect;
import org.hibernate.jpa.HibernateHints;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** T-1 for the session that Quarkus keeps for a request, and for its second-level cache. */
public class RequestSessionTest {
  private static final String URL = "jdbc:h2:mem:sessions;DB_CLOSE_DELAY=-1";
  private static final String ITEMS =
      "SELECT row_number() OVER (ORDER BY items) AS id, items FROM Purchase_items";

  @RegisterExtension
  static final QuarkusExtensionTest APPLICATION =
      new QuarkusExtensionTest()
          .withEmptyApplication()
          .overrideConfigKey("quarkus.datasource.db-kind", "h2")
          .overrideConfigKey("quarkus.datasource.jdbc.url", URL)
          .overrideConfigKey("quarkus.hibernate-orm.schema-management.strategy", "update");

  @Inject Orders orders;
  @Inject EntityManager entities;
  @Inject SessionFactory factory;

  /** Calls a body, with or without an annotation. */
  private interface Guard extends Consumer<Runnable> {}

  @Test
  void t1_anAnnotationChangesNoResult() {
    requests()
        .forEach((name, request) -> {
          String plain = request(() -> request.accept(Runnable::run));
          for (Guard guard : guards()) {
            assertThat(request(() -> request.accept(guard))).as(name).isEqualTo(plain);
          }
        });
  }

  private Map<String, Consumer<Guard>> requests() {
    Map<String, Consumer<Guard>> requests = new LinkedHashMap<>();
    requests.put("by id", guard -> guard.accept(() -> change(Purchase::pay)));
    requests.put(
        "check, then pay, then mail",
        guard -> {
          order();
          guard.accept(() -> change(Purchase::pay));
          change(Purchase::mail);
        });
    requests.put(
        "the body saves an argument",
        guard -> {
          Purchase order = order();
          order.items().size();
          guard.accept(() -> save(order.pay().addItem("b")));
          save(order.mail());
        });
    requests.put(
        "the request saves, and the body saves again",
        guard -> {
          Purchase order = order();
          save(order.add());
          guard.accept(() -> save(order.add()));
          save(order.add());
        });
    putOtherRequests(requests);
    return requests;
  }

  private void putOtherRequests(Map<String, Consumer<Guard>> requests) {
    requests.put(
        "the request saves its earlier change afterwards",
        guard -> {
          Purchase order = order().mail();
          guard.accept(() -> order().items().size());
          save(order);
        });
    requests.put(
        "the database pads what the body and the request save",
        guard -> {
          Purchase order = order();
          guard.accept(() -> save(order.setCode("a")));
          save(order.setCode("b"));
          save(order.setCode("c"));
          guard.accept(() -> save(order.setCode("d")));
          save(order.setCode("e").mail());
        });
    requests.put(
        "the body inserts an entity",
        guard -> {
          var counter = new Counter();
          counter.id = 2;
          guard.accept(
              () -> QuarkusTransaction.requiringNew().run(() -> entities.persist(counter)));
        });
    requests.put(
        "the body changes the rows of an immutable subselect",
        guard -> assertThat(removeItems(guard, ListedItem.class)).containsExactly("a", "b", "c"));
    requests.put("nobody saves", guard -> guard.accept(() -> order().pay()));
    requests.put(
        "lazy read of the body's entity",
        guard -> {
          guard.accept(RequestSessionTest::order);
          assertThat(order().items()).containsExactly("a");
        });
    requests.put(
        "delete",
        guard -> {
          order().items().size();
          guard.accept(() -> change(Purchase::delete));
        });
  }

  @Test
  void t1_aChangedRowOfAMutableSubselectRejectsTheCall() {
    request(() ->
        assertThatThrownBy(() -> removeItems(orders::locked, MutableItem.class))
            .hasMessageContaining("@Immutable"));
  }

  private List<String> removeItems(Guard guard, Class<? extends Supplier<String>> type) {
    other("INSERT INTO Purchase_items VALUES (1, 'b'), (1, 'c')");
    List<String> removed = new ArrayList<>();
    var query = entities.createQuery("from " + type.getSimpleName() + " order by id", type);
    for (Supplier<String> item : query.getResultList()) {
      guard.accept(() -> {
        removed.add(item.get());
        change(order -> order.items().remove(item.get()));
      });
    }
    return removed;
  }

  @Test
  void t1_theBodySeesThePreviousHoldersWrite() {
    for (Guard guard : guards()) {
      request(() -> {
        order().items().size();
        other("UPDATE Purchase SET paid = true; INSERT INTO Purchase_items VALUES (1, 'b')");
        guard.accept(() -> {
          assertThat(Purchase.<Purchase>find("id", 1L).singleResult().isPaid()).isTrue();
          assertThat(order().items()).containsExactlyInAnyOrder("a", "b");
        });
      });
    }
  }

  @Test
  void t1_theRequestSeesWhatTheBodyCommitted() {
    for (Guard guard : guards()) {
      request(() -> {
        guard.accept(() -> {
          assertThat(order().isPaid()).isFalse();
          change(Purchase::pay);
        });
        assertThat(order().isPaid()).isTrue();
      });
    }
  }

  @Test
  void t1_theBodyDoesNotRunIfBothHaveChangedOneAttribute() {
    String stored =
        request(() -> {
          order().add();
          other("UPDATE Purchase SET amount = 1");
          assertThatThrownBy(() -> orders.locked(() -> change(Purchase::pay)))
              .hasMessageContaining("Another writer has changed");
        });
    assertThat(stored).isEqualTo("paid=false mailed=false amount=1 [a]");
  }

  @Test
  void t1_aLaterMergeKeepsTheNextHoldersWrite() {
    String stored =
        request(() -> {
          Purchase order = order();
          orders.locked(() -> change(Purchase::pay));
          other("UPDATE Purchase SET amount = 10");
          save(order.mail());
        });
    assertThat(stored).isEqualTo("paid=true mailed=true amount=10 [a]");
  }

  @Test
  void t1_aStaleHoldersChangeIsNotMerged() {
    String stored =
        request(() -> {
          Purchase order = order();
          Runnable stale =
              () -> {
                order.pay();
                CurrentLeadership.find().orElseThrow().giveUp("as if the lease had ended");
              };
          assertThatThrownBy(() -> orders.locked(stale)).isInstanceOf(RuntimeException.class);
          assertThatThrownBy(() -> save(order)).hasStackTraceContaining("lost its lock");
        });
    assertThat(stored).isEqualTo("paid=false mailed=false amount=0 [a]");
  }

  @Test
  void t1_aBodyReadsNoCacheAndItsWritesUpdateIt() {
    Supplier<String> read =
        () ->
            QuarkusTransaction.requiringNew()
                .call(() ->
                    entities
                            .createQuery("select total from Counter")
                            .setHint(HibernateHints.HINT_CACHEABLE, true)
                            .getSingleResult()
                        + " "
                        + entities.find(Counter.class, 1L).total());
    for (Guard guard : guards()) {
      request(() -> {
        assertThat(read.get()).isEqualTo("0 0");
        other("UPDATE Counter SET total = 10");
        assertThat(read.get()).isEqualTo("0 0");
        guard.accept(() -> {
          assertThat(read.get()).isEqualTo("10 10");
          QuarkusTransaction.requiringNew().run(() -> entities.find(Counter.class, 1L).add());
        });
        assertThat(read.get()).isEqualTo("11 11");
      });
    }
  }

  private List<Guard> guards() {
    return List.of(orders::locked, orders::leading);
  }

  private static Purchase order() {
    return Purchase.findById(1L);
  }

  private static void change(Consumer<Purchase> change) {
    QuarkusTransaction.requiringNew().run(() -> change.accept(order()));
  }

  private void save(Purchase order) {
    QuarkusTransaction.requiringNew().run(() -> entities.merge(order));
  }

  /** Runs a request on the initial rows, and returns what is then stored. */
  private String request(Runnable request) {
    other(
        """
        DELETE FROM Purchase_items; DELETE FROM Purchase; DELETE FROM Counter;
        INSERT INTO Purchase (id, paid, mailed, amount) VALUES (1, false, false, 0);
        INSERT INTO Purchase_items VALUES (1, 'a'); INSERT INTO Counter (id, total) VALUES (1, 0)\
        """);
    factory.getCache().evictAllRegions();
    // The cache accepts no row from the millisecond of an eviction.
    long evicted = System.currentTimeMillis();
    while (System.currentTimeMillis() <= evicted + 1) {
      Thread.onSpinWait();
    }
    var context = Arc.container().requestContext();
    context.activate();
    try {
      request.run();
    } finally {
      context.terminate();
    }
    return QuarkusTransaction.requiringNew().call(() -> String.valueOf(order()));
  }

  /** Stands for another replica. */
  private static void other(String sql) {
    try (Connection connection = DriverManager.getConnection(URL);
        Statement statement = connection.createStatement()) {
      statement.execute(sql);
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
  }

  @Entity(name = "Purchase")
  public static class Purchase extends PanacheEntityBase {
    @Id long id;
    boolean paid;
    boolean mailed;
    int amount;
    @ElementCollection List<String> items;

    @Column(columnDefinition = "char(3)")
    String code;

    public Purchase setCode(String value) {
      code = value;
      return this;
    }

    public Purchase pay() {
      paid = true;
      return this;
    }

    public Purchase mail() {
      mailed = true;
      return this;
    }

    public Purchase add() {
      amount++;
      return this;
    }

    public Purchase addItem(String item) {
      items.add(item);
      return this;
    }

    public boolean isPaid() {
      return paid;
    }

    public List<String> items() {
      return items;
    }

    @Override
    public String toString() {
      return "paid=%s mailed=%s amount=%s %s"
          .formatted(paid, mailed, amount, items.stream().sorted().toList());
    }
  }

  @Entity(name = "ListedItem")
  @Subselect(ITEMS)
  @Immutable
  public static class ListedItem implements Supplier<String> {
    @Id long id;
    String items;

    @Override
    public String get() {
      return items;
    }
  }

  @Entity(name = "MutableItem")
  @Subselect(ITEMS)
  public static class MutableItem implements Supplier<String> {
    @Id long id;
    String items;

    @Override
    public String get() {
      return items;
    }
  }

  @Entity(name = "Counter")
  @Cacheable
  public static class Counter {
    @Id long id;
    int total;

    public void add() {
      total++;
    }

    public int total() {
      return total;
    }
  }

  @ApplicationScoped
  public static class Orders {
    @ClusterLock(name = "orders")
    void locked(Runnable body) {
      body.run();
    }

    /** Returns a value, so that it throws instead of being skipped. */
    @LeaderOnly("shop")
    boolean leading(Runnable body) {
      body.run();
      return true;
    }
  }
}
