package dev.incumbent.spring.comparison;

import dev.incumbent.spring.comparison.Shop.Mode;
import java.util.stream.Stream;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Bodies that a transaction's listeners call. They use only SQL, to suit every manager. */
final class ListenerScenarios extends Scenarios {
  ListenerScenarios(Shop shop) {
    super(shop);
    accepted();
    rejected();
  }

  private void accepted() {
    listen("REQUIRES_NEW", this::countSeparately);
    listen("NOT_SUPPORTED", () -> call(Methods::notSupported, this::count));
    listen(
        "NOT_SUPPORTED on the listener",
        () -> plain(Methods::notSupported, () -> body(this::count)));
    listen(
        "twice, between reads",
        this::read,
        this::countSeparately,
        this::read,
        this::countSeparately);
    run(
        "afterCommit callback",
        () ->
            tx(() ->
                TransactionSynchronizationManager.registerSynchronization(
                    new TransactionSynchronization() {
                      @Override
                      public void afterCommit() {
                        countSeparately();
                      }
                    })));
    run(
            "rollback listener",
            () ->
                tx(() -> {
                  shop.context.publishEvent(
                      new ShopApplication.AfterRollback(this::countSeparately));
                  decline();
                }))
        .fails();
  }

  private void rejected() {
    String remedy = "REQUIRES_NEW), or make the listener @Async";
    listen("joining", () -> body(this::count))
        .differs("[ticket.paid=true]", Mode.LOCK)
        .warns(remedy);
    listen(
            "joining after another call",
            this::countSeparately,
            () -> call(Methods::bare, this::count))
        .differs("[customer.total=1, ticket.paid=true]", Mode.LOCK)
        .warns(remedy);
    listen("REQUIRES_NEW on the listener", () -> plain(Methods::requiresNew, this::countSeparately))
        .differs("[ticket.paid=true]", Mode.LOCK)
        .warns("Methods.requiresNew, which would commit");
    run(
            "listener above a suspended transaction",
            () -> tx(() -> plain(Methods::requiresNew, () -> afterCommit(this::countSeparately))))
        .differs("[]", Mode.LOCK)
        .warns("unfinished transaction");
  }

  private Scenario listen(String name, Runnable... steps) {
    return run(
        "listener: " + name,
        () ->
            tx(() -> {
              update("ticket SET paid = true");
              afterCommit(() -> Stream.of(steps).forEach(Runnable::run));
            }));
  }

  private void countSeparately() {
    call(Methods::requiresNew, this::count);
  }

  private void read() {
    Stream.of(
            "SELECT * FROM ticket",
            "/* find */ SELECT * FROM ticket",
            "WITH t AS (SELECT * FROM ticket) SELECT * FROM t",
            "(SELECT 1) UNION (SELECT 2)")
        .forEach(shop.context.getBean(JdbcTemplate.class)::queryForList);
  }
}
