package dev.incumbent.spring.comparison;

import dev.incumbent.spring.comparison.Entities.Coupon;
import dev.incumbent.spring.comparison.Entities.Purchase;
import dev.incumbent.spring.comparison.Shop.Mode;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.hibernate.Hibernate;
import org.hibernate.Session;

/** Requests that need an open view, and the exceptions that T-1 lists for it. */
final class ViewScenarios extends Scenarios {
  private static final Mode[] GUARDS = {Mode.LOCK, Mode.LEADER};

  ViewScenarios(Shop shop) {
    super(shop);
    lazyLoading();
    otherWriters();
    rejectedFlushes();
    softDeletes();
    setsWithoutEquals();
    harmlessCopies();
    savedCopies();
    savedChildren();
    savedResults();
    warnings();
    unsavedCopies();
    doubledChildren();
    lostChangesOfCopies();
    earlierChanges();
    outdatedResults();
  }

  private void lazyLoading() {
    ask(
        "lazy read afterwards",
        () -> {
          var order = order();
          pay();
          return order.items().size();
        });
    ask("find the result again", () -> em.find(Purchase.class, pay().id).items().size());
    ask("lazy read of the result", () -> pay().items().size())
        .differs("LazyInitialization", GUARDS);
    ask("lazy read, no transaction", () -> shop.call(Methods::bare, () -> order().items().size()))
        .differs("LazyInitialization", GUARDS);
    ask(
            "compare entities without equals",
            () -> {
              var order = order();
              return shop.call(REQUIRED, () -> order().equals(order));
            })
        .differs("false", GUARDS);
    ask(
            "find a deleted row",
            () -> {
              order();
              body(() -> purchases.deleteById(1L));
              return purchases.findById(1L).isPresent();
            })
        .differs("true [items=, lines=, orders=0]", GUARDS);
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
        .differs("[amount=11]", GUARDS);
    run(
            "version detects an earlier writer",
            () -> {
              ticket();
              shop.rows.execute("UPDATE ticket SET amount = 10, version = version + 1");
              body(this::ticket);
              tx(() -> ticket().mail());
            })
        .fails();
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
        .fails();
  }

  private void rejectedFlushes() {
    run(
            "both add to a list",
            () -> order().items().add("b"),
            () -> body(() -> order().items().add("c")),
            this::mail)
        .differs("cannot save", GUARDS);
    run(
            "add to a replaced collection",
            () -> {
              var items = whole().items();
              body(() -> order().items().add("b"));
              tx(() -> items.add("c"));
            })
        .differs("cannot save", GUARDS);
    run(
            "bulk update in a large view",
            () -> {
              shop.rows.addOrders(1001);
              purchases.findAll();
              body(() -> purchases.payInBulk(1));
              mail();
            })
        .differs("cannot save", GUARDS);
  }

  private void softDeletes() {
    Runnable mail = () -> tx(() -> coupon().mail());
    run("hide a row", this::coupon, () -> body(() -> coupon().hide()), this::mail);
    run("update a hidden row", this::coupon, () -> body(() -> coupon().hide()), mail)
        .differs("cannot save", GUARDS);
    run(
            "update a soft-deleted row",
            () -> {
              var coupon = coupon();
              body(() -> em.remove(coupon()));
              tx(coupon::mail);
            })
        .differs("cannot save", GUARDS);
    run(
        "hide an argument",
        () -> {
          var coupon = coupon();
          body(() -> em.merge(coupon.hide()));
        },
        mail);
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

  private void harmlessCopies() {
    withoutTransaction(
        "save a copy, and set it back",
        order -> {
          purchases.save(order.pay());
          order.refund();
          purchases.save(order);
        });
    withoutTransaction(
        "an outdated copy replaces the newer value",
        order -> {
          tx(() -> order().setNote("a"));
          order.setNote("b");
          purchases.save(order);
        });
    withoutTransaction(
        "a later copy sets a value back",
        order -> {
          purchases.save(order);
          tx(() -> order().pay());
          tx(() -> order().refund());
          purchases.save(order.mail());
        });
  }

  private void savedCopies() {
    run(
        "the next call saves a copy",
        () -> {
          var order = (Purchase) shop.call(Methods::bare, () -> order().pay());
          body(() -> purchases.save(order));
        });
    run(
            "the request saves the result, and changes its own copy",
            () -> purchases.save((Purchase) shop.call(Methods::bare, () -> order().pay())),
            () -> tx(() -> order().refund()))
        .callerSaves();
    run(
        "a scope saves its entity",
        () -> call(Methods::supports, () -> purchases.save(em.find(Purchase.class, 1L).pay())));
    withoutTransaction(
            "change a copy, and fail",
            order -> {
              order.pay();
              decline();
            })
        .fails();
    withoutTransaction(
        "continue after a rollback",
        order ->
            ignoringDecline(
                () ->
                    tx(
                        () -> {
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
            })
        .callerSaves();
  }

  /** Each scenario undoes another attribute, because a warning is reported once. */
  private void outdatedResults() {
    outdatedResult("a later call", "amount", order -> body(() -> order().add()));
    outdatedResult("the request", "mailed", order -> mail());
    outdatedResult(
        "the request, between two saves",
        "note",
        order -> {
          purchases.save(order);
          tx(() -> order().setNote("a"));
        });
    run(
            "the next call saves an outdated result",
            () -> {
              var order = (Purchase) shop.call(REQUIRED, this::order);
              pay();
              body(() -> purchases.save(order.mail()));
            })
        .differs("[mailed=true]", GUARDS)
        .warns("undid a change to " + Purchase.class.getName() + ".paid");
  }

  private void outdatedResult(String writer, String attribute, Consumer<Purchase> change) {
    run(
            "a saved result undoes a change by " + writer,
            () -> {
              var order = (Purchase) shop.call(REQUIRED, this::order);
              change.accept(order);
              // An enhanced entity is written only if it has a change of its own.
              purchases.save(order.pay());
            })
        .differs("[paid=true]", GUARDS)
        .warns("undid a change to " + Purchase.class.getName() + "." + attribute)
        .callerSaves();
  }

  private void savedChildren() {
    withoutTransaction(
        "save only a copy's child",
        unused -> {
          var line = whole().addLine("y");
          tx(() -> em.persist(line));
        });
    withoutTransaction(
        "continue with the saved parent",
        unused -> {
          var order = whole();
          order.addLine("y");
          purchases.save(purchases.save(order).pay());
        });
    withoutTransaction(
            "save a child again after a rollback",
            unused -> {
              var order = whole();
              order.addLine("y");
              ignoringDecline(
                  () ->
                      tx(
                          () -> {
                            purchases.save(order);
                            decline();
                          }));
              purchases.save(order);
            })
        .fails()
        .differs("[lines=x0,y0]", GUARDS);
  }

  private void unsavedCopies() {
    run("change the result without saving", () -> tx(pay()::mail))
        .differs("[paid=true]", GUARDS)
        .logs("Purchase.mailed was never saved");
    withoutTransaction(
            "nobody saves a copy's child",
            unused -> {
              whole().addLine("y");
              mail();
            })
        .differs("[mailed=true]", GUARDS)
        .logs("Purchase.lines was never saved");
    run(
            "nobody saves a scope's entity",
            () -> call(Methods::supports, () -> ticket().pay()),
            this::mail)
        .differs("[mailed=true]", GUARDS)
        .logs("Ticket.paid was never saved");
    run(
            "each call follows its first 1,000 entities",
            () -> shop.rows.addOrders(1001),
            () -> call(Methods::bare, () -> purchases.findAll().get(1000).setNote("not followed")),
            () -> body(purchases::findAll),
            () -> call(Methods::bare, () -> order().add()))
        .logs("Purchase.amount was never saved");
  }

  /** Compares ids, because Hibernate 7 removes the first row as an orphan, and 6 keeps both. */
  private void doubledChildren() {
    Callable<Long> saveTwice =
        () -> {
          var order = whole();
          order.addLine("y");
          long first = purchases.save(order).lines().get(1).id;
          return purchases.save(order.pay()).lines().get(1).id - first;
        };
    ask("save a new child twice", () -> "extra inserts: " + shop.call(Methods::bare, saveTwice))
        .differs("extra inserts: 1", GUARDS)
        .logs("Line was inserted twice");
  }

  private void lostChangesOfCopies() {
    run(
            "a new entity undoes its later change",
            () ->
                call(
                    Methods::bare,
                    () -> {
                      Purchase order = Purchase.withId(2);
                      tx(() -> em.persist(order));
                      tx(() -> em.find(Purchase.class, 2L).setNote("a"));
                      purchases.save(order.mail());
                    }))
        .differs("orders=2", GUARDS)
        .warns("undid its own change to " + Purchase.class.getName() + ".note");
    withoutTransaction(
            "nobody saves a copy",
            order -> {
              order.pay();
              tx(() -> order().mail());
            })
        .differs("[mailed=true]", GUARDS)
        .logs("Purchase.paid was never saved");
    withoutTransaction(
            "an outdated copy undoes a payment",
            order -> {
              tx(() -> order().pay());
              purchases.save(order.mail());
            })
        .differs("[mailed=true]", GUARDS)
        .warns("undid its own change to " + Purchase.class.getName() + ".paid");
  }

  private void warnings() {
    run("nobody saves the argument", () -> body(order()::pay))
        .differs("[]", GUARDS)
        .warns("Purchase.paid was changed");
    run(
            "nobody saves a child",
            () -> {
              var order = order();
              body(() -> order.addLine("y"));
            })
        .differs("[]", GUARDS)
        .warns("Purchase.lines was changed");
    run(
            "caller saves the argument",
            () -> {
              var order = order();
              body(order::add);
              purchases.save(order);
            })
        .warns("Purchase.amount was changed")
        .callerSaves();
  }

  private void earlierChanges() {
    run(
            "both set an attribute",
            () -> order().setNote("a"),
            () -> body(() -> order().setNote("b")),
            this::mail)
        .warns("Purchase.note was discarded");
    run(
            "both change an embedded value",
            () -> order().address().setStreet("b"),
            () -> body(() -> order().address().setCity("b")),
            this::mail)
        .differs("[city=b, mailed=true]", GUARDS)
        .warns("Purchase.address was discarded");
    run("nobody saves an earlier change", () -> order().setNote("a"), this::pay)
        .differs("[paid=true]", GUARDS)
        .logs("request's change to " + Purchase.class.getName() + ".note");
    ask(
            "filter",
            () -> {
              em.unwrap(Session.class).enableFilter("paid");
              return shop.call(REQUIRED, () -> purchases.findAll().size());
            })
        .differs("1 []", GUARDS)
        .warns("filter 'paid'");
  }
}
