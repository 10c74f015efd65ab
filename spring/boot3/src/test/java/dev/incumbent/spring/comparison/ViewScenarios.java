package dev.incumbent.spring.comparison;

import dev.incumbent.spring.comparison.Entities.Coupon;
import dev.incumbent.spring.comparison.Entities.Purchase;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.hibernate.Hibernate;
import org.hibernate.Session;

/** Requests that need an open view. */
final class ViewScenarios extends Scenarios {
  private static final String UNSAVED = "but did not save it";

  ViewScenarios(Shop shop) {
    super(shop);
    lazyLoading();
    otherWriters();
    sharedCollections();
    softDeletes();
    setsWithoutEquals();
    repeatedSaves();
    savesAfterTheCall();
    savedChildren();
    savedResults();
    changedArguments();
    unsavedChanges();
    doubledChildren();
    severalTransactions();
    earlierChanges();
    earlierResults();
  }

  private void lazyLoading() {
    ask(
        "lazy read afterwards",
        () -> {
          var order = order();
          pay();
          return order.items().size();
        });
    run(
        "set a rounded value twice",
        () -> body(() -> order().touch(1)),
        () -> tx(() -> order().touch(2)));
    run(
        "set a rounded value before",
        () -> tx(() -> order().touch(1)),
        () -> order().touch(2),
        this::pay);
    ask("find the result again", () -> em.find(Purchase.class, pay().id).items().size());
    ask("lazy read of the result", () -> pay().items().size());
    ask("lazy read, no transaction", () -> shop.call(Methods::bare, () -> order().items().size()));
    ask(
        "compare entities without equals",
        () -> {
          var order = order();
          return shop.call(REQUIRED, () -> order().equals(order));
        });
    ask(
        "find a deleted row",
        () -> {
          order();
          body(() -> purchases.deleteById(1L));
          return purchases.findById(1L).isPresent();
        });
  }

  private void otherWriters() {
    run(
        "a saved argument is not written again",
        () -> {
          var order = order();
          body(() -> purchases.save(order.pay()));
          shop.rows.execute("UPDATE purchase SET amount = 10");
          tx(() -> {});
        });
    run(
            "read afresh",
            () -> {
              order();
              shop.rows.execute("UPDATE purchase SET amount = 10");
              body(() -> order().add());
            })
        .differs("[amount=11]", Shop.Mode.LOCK, Shop.Mode.LEADER);
    run(
            "version detects an earlier writer",
            () -> {
              ticket();
              shop.rows.execute("UPDATE ticket SET amount = 10, version = version + 1");
              body(this::ticket);
              tx(() -> ticket().mail());
            })
        .fails()
        .rejected("[ticket.amount=10]");
    run(
            "version detects a later writer",
            () -> {
              ticket();
              call(
                  Methods::bare,
                  () -> {
                    tx(() -> ticket().pay());
                    shop.rows.execute("UPDATE ticket SET amount = 10, version = version + 1");
                  });
              tx(() -> ticket().mail());
            })
        .fails()
        .rejected("[ticket.amount=10, ticket.paid=true]");
  }

  private void sharedCollections() {
    run(
        "both add to a list",
        () -> order().items().add("b"),
        () -> body(() -> order().items().add("c")),
        this::mail);
    run(
        "add through an earlier reference",
        () -> {
          var items = whole().items();
          body(() -> order().items().add("b"));
          tx(() -> items.add("c"));
        });
    run(
        "bulk update in a large view",
        () -> {
          shop.rows.addOrders(1001);
          purchases.findAll();
          body(() -> purchases.payInBulk(1));
          mail();
        });
  }

  /** A hidden row cannot be read again, and the next holder could have hidden it. */
  private void softDeletes() {
    Runnable mail = () -> tx(() -> coupon().mail());
    run("hide a row", this::coupon, () -> body(() -> coupon().hide()), this::mail);
    run("update a hidden row", this::coupon, () -> body(() -> coupon().hide()), mail)
        .rejected("Another writer");
    run(
        "update a soft-deleted row",
        () -> {
          var coupon = coupon();
          body(() -> em.remove(coupon()));
          tx(coupon::mail);
        });
    run(
            "hide an argument",
            () -> {
              var coupon = coupon();
              body(() -> em.merge(coupon.hide()));
            },
            mail)
        .rejected("Another writer");
  }

  private void setsWithoutEquals() {
    Runnable load = () -> Hibernate.initialize(order().customer().addresses());
    Runnable move = () -> order().customer().addresses().forEach(it -> it.setCity("b"));
    run(
        "clear a set without equals",
        load,
        () -> body(() -> order().customer().addresses().clear()),
        this::mail);
    run("change an element without equals", load, () -> body(move), this::mail);
    run("change an element without equals earlier", move, this::pay, this::mail);
  }

  private Coupon coupon() {
    return em.find(Coupon.class, 1L);
  }

  private Scenario withoutTransaction(String name, Consumer<Purchase> body) {
    return run(name, () -> call(Methods::bare, () -> body.accept(order())));
  }

  private void repeatedSaves() {
    withoutTransaction(
        "save an entity, and set it back",
        order -> {
          purchases.save(order.pay());
          order.refund();
          purchases.save(order);
        });
    withoutTransaction(
        "set a value in two ways",
        order -> {
          tx(() -> order().setNote("a"));
          order.setNote("b");
          purchases.save(order);
        });
    withoutTransaction(
        "a later transaction sets a value back",
        order -> {
          purchases.save(order);
          tx(() -> order().pay());
          tx(() -> order().refund());
          purchases.save(order.mail());
        });
  }

  private void savesAfterTheCall() {
    run(
            "the next call saves an entity",
            () -> {
              var order = (Purchase) shop.call(Methods::bare, () -> order().pay());
              body(() -> purchases.save(order));
            })
        .rejected(UNSAVED);
    run(
            "the request saves the result, and changes it",
            () -> purchases.save((Purchase) shop.call(Methods::bare, () -> order().pay())),
            () -> tx(() -> order().refund()))
        .rejected(UNSAVED);
    run(
        "a scope saves its entity",
        () -> call(Methods::supports, () -> purchases.save(em.find(Purchase.class, 1L).pay())));
    withoutTransaction(
            "change an entity, and fail",
            order -> {
              order.pay();
              decline();
            })
        .fails();
    withoutTransaction(
        "continue after a rollback",
        order ->
            ignoringDecline(() ->
                tx(() -> {
                  order().pay();
                  decline();
                })));
  }

  private void savedResults() {
    run(
        "save a result after a change that was set back",
        () -> {
          var order = pay();
          body(() -> order().setNote("a"));
          order.setNote("b");
          purchases.save(order);
          tx(() -> order().refund());
          tx(() -> order().pay());
          purchases.save(order.mail());
        });
  }

  private void earlierResults() {
    earlierResult("a later call", "amount", order -> body(() -> order().add()));
    earlierResult("the request", "mailed", _ -> mail());
    earlierResult(
        "the request, between two saves",
        "note",
        order -> {
          purchases.save(order);
          tx(() -> order().setNote("a"));
        });
    run(
        "the next call saves an earlier result",
        () -> {
          var order = (Purchase) shop.call(REQUIRED, this::order);
          pay();
          body(() -> purchases.save(order.mail()));
        });
  }

  private void earlierResult(String writer, String attribute, Consumer<Purchase> change) {
    run(
        "save a result after a change by " + writer,
        () -> {
          var order = (Purchase) shop.call(REQUIRED, this::order);
          change.accept(order);
          // An enhanced entity is written only if it has a change of its own.
          purchases.save(order.pay());
        });
  }

  private void savedChildren() {
    run(
        "add a saved child to its parent",
        () ->
            call(
                Methods::bare,
                () -> {
                  var order = whole();
                  tx(() -> em.persist(order.addLine("y")));
                  order.lines().add(order.lines().remove(1));
                }),
        this::mail);
    withoutTransaction(
        "save only an entity's child",
        _ -> {
          var line = whole().addLine("y");
          tx(() -> em.persist(line));
        });
    withoutTransaction(
        "continue with the saved parent",
        _ -> {
          var order = whole();
          order.addLine("y");
          purchases.save(purchases.save(order).pay());
        });
    withoutTransaction(
            "save a child again after a rollback",
            _ -> {
              var order = whole();
              order.addLine("y");
              ignoringDecline(() ->
                  tx(() -> {
                    purchases.save(order);
                    decline();
                  }));
              purchases.save(order);
            })
        .rejected("Row was")
        .fails();
  }

  private void unsavedChanges() {
    Runnable set = () -> em.getReference(Entities.Customer.class, 1L).setTotal(5);
    Runnable setAgain = () -> em.getReference(Entities.Customer.class, 1L).setTotal(6);
    run("change a reference twice", () -> body(set), () -> tx(setAgain));
    run("change a reference before", set, this::pay);
    run("leave a reference changed", () -> call(Methods::bare, set), this::mail).rejected(UNSAVED);
    run(
        "query after an unsaved change",
        () -> call(Methods::bare, () -> order().pay()),
        purchases::findAll);
    run(
        "the caller overwrites an unsaved change",
        () -> call(Methods::bare, () -> order().setNote("paying")),
        () -> tx(() -> order().setNote("failed")));
    run(
        "the caller overwrites a change that was rolled back",
        () -> {
          var order = order();
          failingBody(() -> order.setNote("paying"));
          order.setNote("failed");
          purchases.save(order);
        });
    run(
        "another call repeats a change that was rolled back",
        () -> {
          var order = order();
          failingBody(order::pay);
          body(() -> purchases.save(order.pay()));
        });
    run(
        "detach an entity to discard its change",
        () -> call(Methods::bare, () -> em.detach(order().pay())),
        this::mail);
    run("change the result without saving", () -> tx(pay()::mail));
    withoutTransaction(
        "nobody saves an entity's child",
        _ -> {
          whole().addLine("y");
          mail();
        });
    run(
            "nobody saves a scope's entity",
            () -> call(Methods::supports, () -> ticket().pay()),
            this::mail)
        .rejected(UNSAVED);
  }

  private void doubledChildren() {
    Callable<Long> saveTwice =
        () -> {
          var order = whole();
          order.addLine("y");
          long first = purchases.save(order).lines().get(1).id;
          return purchases.save(order.pay()).lines().get(1).id - first;
        };
    ask("save a new child twice", () -> "extra inserts: " + shop.call(Methods::bare, saveTwice));
  }

  private void severalTransactions() {
    run(
        "save a new entity after another transaction",
        () ->
            call(
                Methods::bare,
                () -> {
                  Purchase order = Purchase.withId(2);
                  tx(() -> em.persist(order));
                  tx(() -> em.find(Purchase.class, 2L).setNote("a"));
                  purchases.save(order.mail());
                }));
    withoutTransaction(
        "nobody saves an entity",
        order -> {
          order.pay();
          tx(() -> order().mail());
        });
    withoutTransaction(
        "save after another transaction",
        order -> {
          tx(() -> order().pay());
          purchases.save(order.mail());
        });
  }

  private void changedArguments() {
    run("nobody saves the argument", () -> body(order()::pay));
    run(
        "nobody saves a child",
        () -> {
          var order = order();
          body(() -> order.addLine("y"));
        });
    run(
        "caller saves the argument",
        () -> {
          var order = order();
          body(order::add);
          purchases.save(order);
        });
  }

  private void earlierChanges() {
    run(
        "both set an attribute",
        () -> order().setNote("a"),
        () -> body(() -> order().setNote("b")),
        this::mail);
    run(
        "both change an embedded value",
        () -> order().address().setStreet("b"),
        () -> body(() -> order().address().setCity("b")),
        this::mail);
    run("nobody saves an earlier change", () -> order().setNote("a"), this::pay);
    run(
        "add to a filtered collection",
        () -> em.unwrap(Session.class).enableFilter("named").setParameter("name", "y"),
        () -> whole().addLine("y"),
        this::pay);
    ask(
        "filter",
        () -> {
          em.unwrap(Session.class).enableFilter("paid");
          return shop.call(REQUIRED, () -> purchases.findAll().size());
        });
  }
}
