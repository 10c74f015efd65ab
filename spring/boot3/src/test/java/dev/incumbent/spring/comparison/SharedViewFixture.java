package dev.incumbent.spring.comparison;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.spring.comparison.Entities.Parcel;
import dev.incumbent.spring.comparison.Entities.Purchase;
import dev.incumbent.spring.comparison.Shop.Mode;
import dev.incumbent.testing.PostgresServer;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;

/** A shop on PostgreSQL, and the steps of requests that meet another writer. */
abstract class SharedViewFixture {
  private static PostgresServer server;
  static Shop shop;
  static Scenarios steps;

  @BeforeAll
  static void start() throws Exception {
    server = PostgresServer.begin(List.of("fsync=off"));
    shop = new Shop(server.url(server.port()), List.of());
    steps = new Scenarios(shop);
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

  static Parcel parcel() {
    return steps.em.find(Parcel.class, 1L);
  }

  static String withParcel(Runnable... request) {
    shop.rows.execute(
        "DELETE FROM sticker; DELETE FROM parcel_history; DELETE FROM parcel;"
            + " INSERT INTO parcel (id, scans, sent, updated) VALUES (1, 0, false, now())");
    return request(request);
  }

  static void loseLease(Methods.Choice method, Runnable body) {
    Runnable stale =
        () -> {
          body.run();
          CurrentLeadership.find().orElseThrow().giveUp("as if the lease had ended");
        };
    assertThatThrownBy(() -> steps.call(method, stale));
  }

  static void call(Object argument, Runnable body) {
    Methods.PENDING.set(body);
    shop.context.getBean(Methods.Locked.class).withArgument(argument);
  }

  static Runnable other(String sql) {
    return () -> shop.rows.execute(sql);
  }

  static String withOrder(Consumer<Purchase> request) {
    return request(() -> request.accept(steps.whole()));
  }

  static String request(Runnable... request) {
    return shop.request(Mode.LOCK, 1, steps.run("request", request).request).toString();
  }
}
