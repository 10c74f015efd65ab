package dev.incumbent.spring.comparison;

import dev.incumbent.spring.comparison.Entities.Purchase;
import dev.incumbent.spring.comparison.Entities.Ticket;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.hibernate.Hibernate;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.orm.jpa.SharedEntityManagerCreator;

/** The steps that scenarios consist of. Only {@code body} and {@code call} are annotated. */
class Scenarios {
  static final Methods.Choice REQUIRED = Methods::required;

  final List<Scenario> all = new ArrayList<>();
  final Shop shop;
  final EntityManager em;
  final ShopApplication.Purchases purchases;

  Scenarios(Shop shop) {
    this.shop = shop;
    em =
        SharedEntityManagerCreator.createSharedEntityManager(
            shop.context.getBean(EntityManagerFactory.class));
    purchases = shop.context.getBean(ShopApplication.Purchases.class);
  }

  Scenario ask(String name, Supplier<Object> request) {
    Scenario scenario = new Scenario(name, request);
    all.add(scenario);
    return scenario;
  }

  Scenario run(String name, Runnable... steps) {
    return ask(
        name,
        () -> {
          Stream.of(steps).forEach(Runnable::run);
          return "";
        });
  }

  void body(Runnable code) {
    call(REQUIRED, code);
  }

  void call(Methods.Choice method, Runnable code) {
    shop.call(method, Executors.callable(code));
  }

  void tx(Runnable code) {
    plain(REQUIRED, code);
  }

  void plain(Methods.Choice method, Runnable code) {
    try {
      method.call(shop.plain, Executors.callable(code));
    } catch (Exception e) {
      throw Shop.unchecked(e);
    }
  }

  /** Runs a body that throws after this code, and ignores that. */
  void failingBody(Runnable code) {
    ignoringDecline(() ->
        body(() -> {
          code.run();
          decline();
        }));
  }

  static void decline() {
    throw new CancellationException("declined");
  }

  static void ignoringDecline(Runnable code) {
    try {
      code.run();
    } catch (CancellationException _) {
      // The request continues.
    }
  }

  Purchase order() {
    return purchases.findById(1L).orElseThrow();
  }

  /** Returns the order with its collections loaded. */
  Purchase whole() {
    AtomicReference<Purchase> order = new AtomicReference<>();
    plain(
        Methods::readOnly,
        () -> {
          order.set(order());
          Hibernate.initialize(order.get().items());
          Hibernate.initialize(order.get().lines());
        });
    return order.get();
  }

  Ticket ticket() {
    return em.find(Ticket.class, 1L);
  }

  Purchase pay() {
    return (Purchase) shop.call(REQUIRED, () -> order().pay());
  }

  void mail() {
    tx(() -> order().mail());
  }

  void update(String assignment) {
    shop.context.getBean(JdbcTemplate.class).update("UPDATE " + assignment);
  }

  void count() {
    update("customer SET total = total + 1");
  }

  void afterCommit(Runnable action) {
    shop.context.publishEvent(new ShopApplication.AfterCommit(action));
  }
}
