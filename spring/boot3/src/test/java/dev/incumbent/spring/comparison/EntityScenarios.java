package dev.incumbent.spring.comparison;

import dev.incumbent.spring.comparison.Entities.Card;
import dev.incumbent.spring.comparison.Entities.Customer;
import dev.incumbent.spring.comparison.Entities.Payment;
import dev.incumbent.spring.comparison.Entities.Profile;
import dev.incumbent.spring.comparison.Entities.Purchase;
import jakarta.persistence.LockModeType;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.springframework.transaction.interceptor.TransactionAspectSupport;

/** Requests that use an entity before, inside and after a body. */
final class EntityScenarios extends Scenarios {
  EntityScenarios(Shop shop) {
    super(shop);
    attributes();
    versions();
    collections();
    arguments();
    failures();
    inheritanceAndTenants();
    columnTypes();
    associations();
  }

  private void attributes() {
    run("pay, then mail", this::order, this::pay, this::mail);
    ask(
        "read again",
        () -> {
          order();
          pay();
          return order().paid() + " " + purchases.findAll().getFirst().paid();
        });
    run("pay, then refund", this::order, this::pay, () -> tx(() -> order().refund()));
    run(
        "save the earlier copy",
        () -> {
          var order = order();
          pay();
          purchases.save(order.mail());
        });
    run("save the result", this::order, () -> purchases.save(pay().mail()));
    run("change before the call", () -> order().setNote("a"), this::pay, this::mail);
    run(
        "embedded value",
        this::order,
        () -> body(() -> order().address().setCity("b")),
        this::mail);
    run(
        "reference",
        this::order,
        () -> body(() -> order().setCustomer(em.find(Customer.class, 2L))),
        this::mail);
    run(
        "proxy",
        () -> tx(() -> order().customer().total()),
        () -> body(() -> order().customer().add()),
        () -> tx(() -> order().customer().add()));
    run("bulk update", this::order, () -> body(() -> purchases.payInBulk(1)), this::mail);
    run(
        "SQL and refresh",
        this::order,
        () ->
            body(() -> {
              update("purchase SET paid = true");
              em.refresh(order());
            }),
        this::mail);
  }

  private void versions() {
    run("version", this::ticket, () -> body(() -> ticket().pay()), () -> tx(() -> ticket().mail()));
    run(
        "version, changed before",
        () -> ticket().mail(),
        () -> body(() -> ticket().pay()),
        () -> tx(() -> {}));
    run(
        "forced version",
        this::ticket,
        () -> body(() -> em.lock(ticket(), LockModeType.OPTIMISTIC_FORCE_INCREMENT)),
        () -> tx(() -> ticket().mail()));
    run(
        "version of an argument",
        () -> {
          var ticket = ticket();
          body(() -> em.merge(ticket.pay()));
          tx(ticket::mail);
        });
    run(
        "version after a retry",
        () -> {
          ticket();
          var attempts = new AtomicInteger();
          call(
              Methods::retried,
              () -> {
                ticket().pay();
                em.flush();
                if (attempts.incrementAndGet() == 1) {
                  decline();
                }
              });
          tx(() -> ticket().mail());
        });
  }

  private void collections() {
    run(
        "add elements",
        this::whole,
        () -> body(() -> order().items().add("b")),
        () -> tx(() -> order().items().add("c")));
    run(
        "replace a collection",
        this::whole,
        () -> body(() -> order().setItems(new ArrayList<>(List.of("b")))),
        () -> tx(() -> order().items().add("c")));
    run(
        "add a child",
        this::whole,
        () -> body(() -> order().addLine("y")),
        () -> tx(() -> order().setNote("lines: " + order().lines().size())));
    run(
        "remove an orphan",
        this::whole,
        () -> body(() -> order().lines().clear()),
        () -> tx(() -> order().setNote("lines: " + order().lines().size())));
    run(
        "both add a child",
        () -> whole().addLine("y"),
        () -> body(() -> order().addLine("z")),
        this::mail);
    run(
        "change a child",
        this::whole,
        () -> body(() -> order().lines().getFirst().add()),
        () -> tx(() -> order().lines().getFirst().setName("y")));
    run(
        "cascade a delete",
        this::whole,
        () -> body(() -> purchases.deleteById(1L)),
        () -> tx(() -> {}));
    run("child changed before", () -> whole().lines().getFirst().add(), this::pay, this::mail);
    run("element added before", () -> whole().items().add("b"), this::pay, this::mail);
  }

  private void arguments() {
    pass("save", order -> purchases.save(order.pay()));
    pass(
        "save with a child",
        order -> {
          order.addLine("y");
          order.items().add("b");
          purchases.save(order);
        });
    pass(
        "save without a child",
        order -> {
          order.lines().clear();
          purchases.save(order);
        });
    pass("persist only the child", order -> em.persist(order.addLine("y")));
    pass(
        "save and throw",
        order -> {
          order.addLine("y");
          purchases.saveAndFlush(order.pay());
          decline();
        });
    pass(
        "change and throw",
        order -> {
          order.pay();
          decline();
        });
    pass(
        "save and roll back",
        order -> {
          purchases.save(order.pay());
          TransactionAspectSupport.currentTransactionStatus().setRollbackOnly();
        });
  }

  private void failures() {
    run(
        "throw after a flush",
        () -> {
          order();
          failingBody(() -> purchases.saveAndFlush(order().pay()));
          mail();
        });
    run(
        "commit, then throw",
        () -> {
          var order = whole();
          order.addLine("y");
          ignoringDecline(() ->
              call(
                  Methods::bare,
                  () -> {
                    purchases.save(order);
                    decline();
                  }));
          mail();
        });
    run(
        "fail to save an earlier change",
        () -> {
          var order = order().pay();
          failingBody(() -> purchases.save(order));
          mail();
        });
    run(
            "caller saves after a failure",
            () -> {
              var order = order();
              failingBody(order::pay);
              purchases.save(order);
            })
        .callerSaves()
        .rejected(shop.hasView() ? "paid different from its row" : "[paid=true]");
  }

  private void inheritanceAndTenants() {
    run(
        "subclass",
        () -> em.find(Payment.class, 1L),
        () -> body(() -> card().setHolder("b")),
        () -> tx(() -> card().setBrand("c")));
    run(
        "superclass",
        this::card,
        () -> body(() -> em.find(Payment.class, 1L).add()),
        () -> tx(() -> card().add()));
    run(
        "body resets the tenant",
        () -> {
          card();
          try {
            body(() -> {
              card().add();
              ShopApplication.Tenants.CURRENT.set("b");
            });
          } finally {
            ShopApplication.Tenants.CURRENT.remove();
          }
          tx(() -> card().add());
        });
  }

  private void columnTypes() {
    Runnable render = this::render;
    run(
        "JSON, LOB, set and map: read again",
        render,
        () -> body(() -> profile().edit("b")),
        render);
    run(
        "JSON, LOB, set and map: other field",
        render,
        () -> body(() -> profile().edit("b")),
        () -> tx(() -> profile().visit()));
    run(
        "JSON, LOB, set and map: edit twice",
        render,
        () -> body(() -> profile().edit("b")),
        () -> tx(() -> profile().edit("c")));
    run(
        "JSON, LOB, set and map: not loaded",
        () -> tx(() -> profile()),
        () -> body(() -> profile().edit("b")),
        () -> tx(() -> profile().edit("c")));
    run(
            "JSON, LOB, set and map: edit before",
            () -> loadedProfile().edit("b"),
            () -> body(() -> profile().visit()),
            render)
        .writesAfterRollback("note=[a, a, a, {}, a, [], {}, [], 0, false]");
    run(
        "JSON, LOB, set and map: argument",
        () -> {
          var profile = loadedProfile();
          body(() -> em.merge(profile.edit("b")));
          render.run();
        });
  }

  private void associations() {
    pass(
        "unlink and remove a child",
        order -> {
          order.lines().remove(0).unlink();
          purchases.save(order);
        });
    Runnable render = this::render;
    run("add a one-to-one", render, () -> body(() -> profile().addAvatar()), render);
    run(
        "remove a one-to-one",
        () -> tx(() -> profile().addAvatar()),
        () -> body(() -> profile().removeAvatar()),
        render);
    run(
        "save a one-to-one",
        () -> {
          var profile = loadedProfile();
          body(() -> em.merge(profile.addAvatar()));
        },
        render);
    run(
        "many-to-many",
        render,
        () -> body(() -> profile().friends().add(order().customer())),
        render);
    run(
        "embedded collection",
        () -> tx(() -> profile().contact().phones().add("a")),
        () -> body(() -> profile().edit("b").contact().phones().add("b")),
        () -> tx(() -> profile().contact().phones().add("c")));
  }

  /** Passes the order to a body, with and without its collections, and then mails it. */
  private void pass(String name, Consumer<Purchase> code) {
    for (boolean isWhole : List.of(true, false)) {
      run(
          "argument: " + name + (isWhole ? "" : ", lazy"),
          () -> {
            var order = isWhole || !shop.hasView() ? whole() : order();
            ignoringDecline(() -> body(() -> code.accept(order)));
            mail();
          });
    }
  }

  private void render() {
    tx(() -> order().setNote(profile().render()));
  }

  private Card card() {
    return em.find(Card.class, 1L);
  }

  private Profile profile() {
    return em.find(Profile.class, 1L);
  }

  private Profile loadedProfile() {
    var loaded = new AtomicReference<Profile>();
    tx(() -> {
      loaded.set(profile());
      loaded.get().render();
    });
    return loaded.get();
  }
}
