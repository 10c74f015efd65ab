package dev.incumbent.spring.comparison;

import dev.incumbent.spring.comparison.Shop.Mode;
import java.io.IOException;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import org.springframework.transaction.interceptor.TransactionAspectSupport;

/** Propagations, transactional events and other advice. */
final class TransactionScenarios extends Scenarios {
  TransactionScenarios(Shop shop) {
    super(shop);
    propagations();
    advice();
    eventsOfTheBody();
  }

  private void propagations() {
    propagation("no transaction", Methods::bare);
    propagation("REQUIRED", REQUIRED);
    propagation("REQUIRES_NEW", Methods::requiresNew);
    propagation("NESTED", Methods::nested);
    propagation("SUPPORTS", Methods::supports);
    propagation("NOT_SUPPORTED", Methods::notSupported);
    propagation("NEVER", Methods::never);
    propagation("MANDATORY", Methods::mandatory);
    propagation("read-only", Methods::readOnly);
  }

  private void advice() {
    ask(
            "cache",
            () -> {
              Callable<?> add =
                  () -> {
                    order().add();
                    return "added";
                  };
              return shop.call(Methods::cached, add) + " " + shop.call(Methods::cached, add);
            })
        .alsoAsJob();
    run(
            "retry",
            () -> {
              var attempts = new AtomicInteger();
              call(
                  Methods::retried,
                  () -> {
                    write();
                    if (attempts.incrementAndGet() == 1) {
                      decline();
                    }
                  });
            })
        .alsoAsJob();
    run(
            "rollback",
            () ->
                body(() -> {
                  write();
                  decline();
                }))
        .fails()
        .alsoAsJob();
    run(
            "checked exception",
            () ->
                shop.call(
                    REQUIRED,
                    () -> {
                      write();
                      throw new IOException("late");
                    }))
        .fails()
        .alsoAsJob()
        .differs("late []", Mode.JOB);
  }

  private void eventsOfTheBody() {
    inBody(
        "before the commit",
        () -> shop.context.publishEvent(new ShopApplication.BeforeCommit(this::write)));
    inBody("after the commit", () -> afterCommit(() -> plain(Methods::requiresNew, this::write)));
    inBody("SQL after the commit", () -> afterCommit(this::count));
    inBody(
            "after a rollback",
            () -> {
              shop.context.publishEvent(
                  new ShopApplication.AfterRollback(
                      () -> plain(Methods::requiresNew, this::write)));
              decline();
            })
        .fails();
    inBody(
            "rollback only",
            () -> {
              write();
              TransactionAspectSupport.currentTransactionStatus().setRollbackOnly();
            })
        .differs("failed", Mode.JOB);
    inBody(
        "cascade and version",
        () -> {
          order().addLine("y");
          order().items().clear();
          ticket().pay();
        });
  }

  private void propagation(String name, Methods.Choice method) {
    Runnable call = () -> call(method, this::write);
    run(name, call, this::mail).alsoAsJob().fails = name.matches("MANDATORY|read-only");
    inBody(name + " inside the body", () -> plain(method, this::write)).fails =
        name.matches("NESTED|NEVER");
    run(name + " in a transaction", () -> tx(call), this::mail)
            .differs("which would commit after the release", Mode.LOCK)
            .warns("inside the transaction of")
            .fails =
        name.matches("NESTED|NEVER");
    run(
                name + " in a scope without a transaction",
                () ->
                    plain(
                        Methods::supports,
                        () -> {
                          order();
                          call.run();
                        }),
                this::mail)
            .fails =
        name.matches("MANDATORY|read-only");
  }

  private Scenario inBody(String name, Runnable code) {
    return run(name, () -> body(code), this::mail).alsoAsJob();
  }

  private void write() {
    count();
    purchases.save(order().pay());
  }
}
