package dev.incumbent.spring.comparison;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.spring.comparison.Entities.Parcel;
import dev.incumbent.spring.comparison.Entities.Profile;
import dev.incumbent.spring.comparison.Entities.Purchase;
import dev.incumbent.spring.comparison.Entities.Scan;
import dev.incumbent.spring.comparison.Shop.Mode;
import java.time.Instant;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.hibernate.Session;
import org.hibernate.SessionEventListener;
import org.hibernate.SessionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;

/** The three rules of T-1, for requests that meet another writer or lose their lease. */
@Tag("spring")
@Timeout(120)
@Isolated
class SharedViewTest extends SharedViewFixture {
  private static final String CONFLICT = "Another writer has changed";
  private static final String UNSAVED = "but did not save it";
  private static final String LOST = "lost its lock or leadership";

  private record Deposit(long id, List<Integer> amounts, Optional<String> note) {}

  private record Holder(Object value) {}

  @Test
  void t1_theBodySeesAnotherWritersValuesAndTheRequestKeepsItsOwn() {
    String outcome =
        request(
            () -> steps.whole().setNote("gift"),
            other("UPDATE purchase SET amount = 10, city = 'b', customer_id = 2"),
            other("INSERT INTO purchase_items VALUES (1, 'b'); DELETE FROM line"),
            () ->
                steps.body(() -> {
                  Purchase order = steps.order();
                  assertThat(order.lines()).isEmpty();
                  order.items().add("c");
                  order.add();
                }));
    assertThat(outcome)
        .isEqualTo("[amount=11, city=b, customer_id=2, items=a,b,c, lines=, note=gift]");
  }

  @Test
  void t1_theBodyDoesNotRunIfBothHaveChangedOneAttribute() {
    Map<String, Consumer<Purchase>> changes =
        Map.of(
            "UPDATE purchase SET amount = amount + 1", Purchase::add,
            "UPDATE purchase SET city = 'b'", order -> order.address().setStreet("b"),
            "INSERT INTO purchase_items VALUES (1, 'b')", order -> order.items().add("c"),
            "DELETE FROM purchase_items", order -> order.setItems(List.of("c")),
            "DELETE FROM line; DELETE FROM purchase_items; DELETE FROM purchase", Purchase::pay);
    changes.forEach((sql, change) ->
        assertThat(
                request(
                    () -> change.accept(steps.whole()),
                    other(sql),
                    () -> steps.call(Methods::bare, steps::count)))
            .contains(CONFLICT)
            .doesNotContain("customer.total"));
  }

  @Test
  void aRowThatAnotherWriterDeletedIsNotFoundAndNotInsertedAgain() {
    Runnable delete = other("DELETE FROM line; DELETE FROM purchase_items; DELETE FROM purchase");
    Runnable find = () -> assertThat(steps.purchases.findById(1L)).isEmpty();
    assertThat(request(steps::whole, delete, () -> steps.body(find)))
        .isEqualTo("[items=, lines=, orders=0]");
    for (Consumer<Purchase> use :
        List.<Consumer<Purchase>>of(Purchase::pay, steps.purchases::save)) {
      assertThat(
              withOrder(order -> {
                delete.run();
                steps.body(() -> use.accept(order));
              }))
          .contains("Another writer has", "orders=0");
    }
  }

  @Test
  void aChangeToAReplacedCollectionFails() {
    String outcome =
        withOrder(order -> {
          List<String> items = order.items();
          other("INSERT INTO purchase_items VALUES (1, 'b')").run();
          steps.body(() -> items.add("c"));
        });
    assertThat(outcome).contains("Get the value from its entity again", "[items=a,b]");
  }

  @Test
  void t1_aLaterUpdateKeepsTheNextHoldersWrite() {
    Runnable next = other("UPDATE purchase SET amount = amount + 10");
    assertThat(
            request(
                steps::pay, next, steps::mail, next, () -> steps.tx(() -> steps.order().refund())))
        .isEqualTo("[amount=20, mailed=true]");
    assertThat(request(steps::pay, next, () -> steps.tx(() -> steps.order().add())))
        .contains(CONFLICT, "[amount=10, paid=true]");
  }

  /** The later call could hold another key, so the first lock's next holder can run meanwhile. */
  @Test
  void t1_anUpdateInALaterCallKeepsItToo() {
    Runnable later =
        () -> {
          other("UPDATE purchase SET amount = 10").run();
          steps.order().mail();
        };
    assertThat(request(steps::pay, () -> steps.body(later)))
        .isEqualTo("[amount=10, mailed=true, paid=true]");
  }

  /** Hibernate updates such an entity in every flush. */
  @Test
  void aValueWithoutEqualsDoesNotUndoTheNextHoldersWrite() {
    String outcome =
        request(
            () -> steps.body(() -> steps.em.find(Profile.class, 1L).visit()),
            other("UPDATE profile SET visits = 10"),
            steps::mail);
    assertThat(outcome).isEqualTo("[mailed=true, profile.visits=10]");
  }

  @Test
  void t1_aLaterUpdateWaitsForTheNextHoldersCommit() {
    Runnable commit =
        other(
            "DO $$ BEGIN WHILE NOT EXISTS (SELECT FROM pg_locks WHERE NOT granted) LOOP"
                + " PERFORM pg_sleep(0.01); END LOOP; END $$; COMMIT");
    String outcome =
        request(
            steps::pay,
            other("BEGIN; UPDATE purchase SET amount = 10"),
            new Thread(commit)::start,
            steps::mail);
    assertThat(outcome).isEqualTo("[amount=10, mailed=true, paid=true]");
  }

  @Test
  void theBodyReadsAndKeepsAnotherWritersBlob() {
    Runnable view = () -> steps.em.find(Scan.class, 1L).views++;
    Runnable read =
        () ->
            assertThatCode(
                    () -> assertThat(steps.em.find(Scan.class, 1L).image.length()).isEqualTo(3))
                .doesNotThrowAnyException();
    String outcome =
        request(
            other("INSERT INTO scan (id, views, image) VALUES (1, 0, lo_from_bytea(0, 'a'))"),
            () -> steps.tx(view),
            other("UPDATE scan SET image = lo_from_bytea(0, 'abc')"),
            () -> steps.body(read),
            () -> steps.body(view),
            () -> steps.tx(view),
            () -> steps.body(read));
    assertThat(outcome).isEqualTo("[]");
  }

  @Test
  void t1_concurrentRequestsThatWriteAfterTheirLockLoseNoUpdate() {
    Runnable add = () -> steps.body(() -> steps.order().add());
    // Each request changes the row after its lock, while the next holder adds to it.
    Runnable write = () -> steps.tx(() -> steps.order().setCustomer(null));
    Runnable again =
        () ->
            steps.body(() ->
                steps.order().setCustomer(steps.em.getReference(Entities.Customer.class, 1L)));
    Scenario request =
        steps.run("deposit", steps::order, add, again, () -> ignoringConflict(write));
    assertThat(shop.request(Mode.LOCK, 60, request.request).changes()).contains("amount=60");
  }

  private static void ignoringConflict(Runnable step) {
    try {
      step.run();
    } catch (RuntimeException e) {
      assertThat(e).hasStackTraceContaining(CONFLICT);
    }
  }

  @Test
  void t1_aVersionAdvancesOnlyForABodyWithPlainValues() {
    Runnable bump = other("UPDATE ticket SET amount = 10, version = version + 1");
    Runnable add = () -> steps.ticket().add();
    for (Object plain : List.of(1L, new long[] {1}, new Deposit(1, List.of(2), Optional.of("a")))) {
      assertThat(request(steps::ticket, bump, () -> call(plain, add)))
          .isEqualTo("[ticket.amount=11]");
    }
    for (Object other :
        List.of(new Object(), new Holder(new Purchase()), List.of(new Purchase()))) {
      assertThat(request(steps::ticket, bump, () -> call(other, add)))
          .startsWith("failed")
          .endsWith("[ticket.amount=10]");
    }
  }

  @Test
  void t1_aVersionProtectsTheRequestsOwnChanges() {
    Runnable bump = other("UPDATE ticket SET amount = 10, version = version + 1");
    Runnable mail = () -> steps.ticket().mail();
    Runnable pay = () -> call(1L, () -> steps.ticket().pay());
    assertThat(request(mail, bump, pay)).contains(CONFLICT, "[ticket.amount=10]");
    Runnable remove = () -> steps.em.remove(steps.ticket());
    for (Runnable later : List.of(mail, remove)) {
      assertThat(request(steps::ticket, bump, pay, () -> steps.tx(later)))
          .contains(CONFLICT, "[ticket.amount=10, ticket.paid=true]");
    }
    Runnable refresh = () -> steps.em.refresh(steps.ticket());
    assertThat(request(steps::ticket, bump, pay, () -> steps.tx(refresh), () -> steps.tx(mail)))
        .isEqualTo("[ticket.amount=10, ticket.mailed=true, ticket.paid=true]");
  }

  @Test
  void t1_whatABodyLeftUnsavedIsNeverWritten() {
    List<Consumer<Purchase>> changes =
        List.of(
            Purchase::pay,
            order -> order.address().setCity("b"),
            order -> order.items().add("b"),
            order -> order.setItems(null),
            order -> order.addLine("y"),
            order -> order.lines().clear(),
            _ -> steps.plain(Methods::readOnly, () -> steps.em.persist(Purchase.withId(2))),
            order -> steps.plain(Methods::readOnly, () -> steps.em.remove(order)));
    for (Consumer<Purchase> change : changes) {
      Runnable body = () -> steps.call(Methods::bare, () -> change.accept(steps.order()));
      for (Runnable later :
          List.<Runnable>of(
              () -> steps.tx(steps::count),
              () -> steps.body(steps::count),
              () -> steps.tx(steps.purchases::count))) {
        assertThat(request(body, later)).contains(UNSAVED).endsWith("[]");
      }
    }
  }

  @Test
  void anUnsavedChangeIsNotMergedAfterTheRollbackThatItCaused() {
    String outcome =
        withOrder(order -> {
          steps.call(Methods::bare, order::add);
          assertThatThrownBy(steps::mail).hasStackTraceContaining(UNSAVED);
          steps.purchases.save(order);
        });
    assertThat(outcome).contains(UNSAVED).endsWith("[]");
  }

  @Test
  void t1_aStaleHoldersChangeIsNeverWritten() {
    List<Consumer<Purchase>> attempts =
        List.of(
            steps.purchases::save,
            order -> steps.plain(Methods::notSupported, () -> steps.purchases.save(order)),
            order -> steps.body(() -> steps.purchases.save(order)));
    List<Consumer<Purchase>> changes =
        List.of(
            Purchase::pay,
            order -> order.items().add("b"),
            order -> order.addLine("y" + order.lines().size()));
    for (Methods.Choice method :
        List.of(Methods::bare, Scenarios.REQUIRED, Methods::notSupported)) {
      for (boolean isLoadedBefore : List.of(true, false)) {
        for (Consumer<Purchase> change : changes) {
          for (Consumer<Purchase> attempt : attempts) {
            var order = new AtomicReference<Purchase>();
            Runnable body =
                () -> {
                  order.set(steps.em.find(Purchase.class, 1L));
                  change.accept(order.get());
                };
            String outcome =
                request(
                    isLoadedBefore ? steps::whole : () -> {},
                    () -> loseLease(method, body),
                    () -> attempt.accept(order.get()));
            assertThat(outcome).contains(LOST).endsWith("[]");
          }
        }
      }
    }
  }

  /** Saving the parent would insert the child before any flush. */
  @Test
  void aStaleHoldersChildInALazyCollectionIsNeverInserted() {
    Runnable stale = () -> loseLease(Methods::bare, () -> steps.order().addLine("y"));
    assertThat(request(stale, () -> steps.purchases.save(steps.order())))
        .contains(LOST)
        .endsWith("[]");
  }

  @Test
  void aStaleHoldersNewEntityIsNeverInserted() {
    Purchase order = Purchase.withId(2);
    String outcome =
        request(
            () -> loseLease(Scenarios.REQUIRED, () -> steps.em.persist(order)),
            () -> steps.tx(() -> steps.em.persist(order)));
    assertThat(outcome).contains(LOST).endsWith("[]");
  }

  @Test
  void theRequestContinuesAfterALostLease() {
    Runnable lose = () -> loseLease(Scenarios.REQUIRED, () -> steps.order().add());
    assertThat(request(steps::order, lose, steps::pay, steps::mail))
        .isEqualTo("[mailed=true, paid=true]");
    String outcome =
        withOrder(order -> {
          loseLease(Scenarios.REQUIRED, steps::count);
          steps.purchases.save(order.mail());
        });
    assertThat(outcome).isEqualTo("[mailed=true]");
  }

  @Test
  void eachCallReadsTheViewWithOneQueryAndAReentryWithNone() {
    var counts = steps.em.getEntityManagerFactory().unwrap(SessionFactory.class).getStatistics();
    counts.setStatisticsEnabled(true);
    String outcome =
        request(
            () -> shop.rows.addOrders(1000),
            steps.purchases::findAll,
            counts::clear,
            () -> steps.call(Methods::bare, () -> steps.call(Methods::bare, () -> {})));
    assertThat(outcome).isEqualTo("[orders=1000]");
    assertThat(counts.getEntityLoadCount()).isEqualTo(1000);
    assertThat(counts.getPrepareStatementCount()).isOne();
  }

  @Test
  void ownRoundedElementsAreNoConflict() {
    Runnable add =
        () -> parcel().history.add(Instant.ofEpochSecond(parcel().history.size(), 123_456_789));
    assertThat(withParcel(() -> steps.body(add), () -> steps.tx(add), add, steps::pay))
        .isEqualTo("[paid=true]");
  }

  @Test
  void anotherWritersChangeDoesNotReachAnEntityThatSharesAnEmbeddedValue() {
    Runnable share = () -> steps.tx(() -> parcel().address = steps.order().address());
    assertThat(withParcel(share, other("UPDATE parcel SET city = 'b'"), steps::pay))
        .isEqualTo("[paid=true]");
    String outcome =
        withOrder(order -> {
          var address = order.address();
          other("UPDATE purchase SET city = 'b'").run();
          steps.body(() -> address.setStreet("b"));
        });
    assertThat(outcome).contains("Get the value from its entity again", "[city=b]");
  }

  @Test
  void theRequestKeepsAnAssociationThatHasNoColumnOfItsOwn() {
    Runnable assign =
        () -> {
          parcel().customerId = 2L;
          parcel().customer = steps.em.find(Entities.Customer.class, 2L);
        };
    assertThat(withParcel(assign, () -> steps.body(() -> parcel().customer.total())))
        .isEqualTo("[]");
  }

  @Test
  void anEntityWithoutATableIsLeftAsItIs() {
    String outcome =
        request(
            other("DROP TABLE report"),
            () ->
                steps.em.createNativeQuery("SELECT 1 AS id", Entities.Report.class).getResultList(),
            steps::order,
            other("UPDATE purchase SET amount = 10"),
            () -> steps.body(() -> steps.order().add()));
    assertThat(outcome).isEqualTo("[amount=11]");
  }

  @Test
  void aCallbackDoesNotUndoTheNextHoldersWrite() {
    Runnable touch =
        () -> {
          // Stands for a callback that runs after the flush has begun.
          steps
              .em
              .unwrap(Session.class)
              .addEventListeners(
                  new SessionEventListener() {
                    private static final long serialVersionUID = 1;

                    @Override
                    public void flushStart() {
                      parcel().scans++;
                    }
                  });
        };
    Runnable load = () -> steps.body(SharedViewTest::parcel);
    assertThat(withParcel(load, () -> steps.tx(touch))).isEqualTo("[]");
    assertThat(withParcel(load, other("UPDATE parcel SET sent = true"), () -> steps.tx(touch)))
        .contains(CONFLICT);
  }

  @Test
  void aQueryLocksNoRowThatItDoesNotWrite() {
    Runnable later =
        () -> {
          steps.order().mail();
          steps.em.createQuery("from Ticket").getResultList();
          other("SELECT FROM purchase FOR UPDATE NOWAIT").run();
          other("UPDATE purchase SET amount = 10").run();
          steps.purchases.count();
        };
    assertThat(request(steps::pay, () -> steps.tx(later)))
        .isEqualTo("[amount=10, mailed=true, paid=true]");
  }

  @Test
  void onlyAnotherCallSavesADetachedArgumentOfAStaleHolder() {
    Purchase order = Purchase.withId(2);
    Runnable save = () -> steps.purchases.save(order.pay());
    Runnable lose = () -> loseLease(Scenarios.REQUIRED, save);
    assertThat(request(lose, save)).contains("under the lock again").endsWith("[]");
    assertThat(request(lose, () -> steps.body(save))).isEqualTo("[orders=2]");
  }

  @Test
  void addingToAnUnsavedMutableValueDoesNotStoreIt() {
    Consumer<String> put = key -> steps.em.find(Profile.class, 1L).extras.put(key, key);
    String outcome =
        request(
            () -> steps.tx(() -> steps.em.find(Profile.class, 1L)),
            () -> steps.call(Methods::bare, () -> put.accept("a")),
            () -> steps.tx(() -> put.accept("b")));
    assertThat(outcome).contains(UNSAVED).endsWith("[]");
  }

  @Test
  void t1_anEntityThatARollbackDetachedDoesNotUndoAnotherHoldersWrite() {
    for (Consumer<Runnable> transaction : List.<Consumer<Runnable>>of(steps::body, steps::tx)) {
      String outcome =
          withOrder(order -> {
            steps.failingBody(() -> {});
            other("UPDATE purchase SET note = 'next'").run();
            transaction.accept(() -> steps.purchases.save(order.mail()));
          });
      assertThat(outcome).startsWith("failed").endsWith("[note=next]");
    }
    String outcome =
        withOrder(order -> {
          steps.body(order::add);
          steps.tx(order::add);
          steps.em.clear();
          order.add();
          steps.purchases.save(order);
          steps.purchases.save(order.pay());
        });
    assertThat(outcome).isEqualTo("[amount=3, paid=true]");
    assertThat(
            withOrder(order -> {
              steps.pay();
              steps.em.clear();
              other("UPDATE purchase SET amount = 1").run();
              order.add();
              steps.purchases.save(order);
            }))
        .contains(CONFLICT);
  }

  @Test
  void aTimeKeepsItsZone() {
    var due = ZonedDateTime.parse("2027-03-01T00:30+01:00[Europe/Berlin]");
    Runnable check = () -> assertThat(parcel().due.getZone()).isEqualTo(due.getZone());
    assertThat(withParcel(() -> steps.tx(() -> parcel().due = due), () -> steps.body(check)))
        .isEqualTo("[]");
  }

  @Test
  void theCallerSavesAnEntityWhoseAuditColumnWasRolledBack() {
    Runnable request =
        () -> {
          Parcel parcel = parcel();
          steps.failingBody(() -> {
            parcel.sent = true;
            steps.em.flush();
          });
          parcel.sent = false;
          steps.tx(() -> steps.em.merge(parcel));
        };
    assertThat(withParcel(request)).isEqualTo("[]");
  }

  @Test
  void theBodySeesAReplacedOneToOne() {
    String outcome =
        request(
            () -> steps.tx(() -> steps.em.find(Profile.class, 1L).addAvatar()),
            steps.em::clear,
            () -> steps.tx(() -> steps.em.find(Profile.class, 1L)),
            other("UPDATE avatar SET id = -1"),
            () ->
                steps.body(
                    () -> assertThat(steps.em.find(Profile.class, 1L).avatar.id).isEqualTo(-1)));
    assertThat(outcome).isEqualTo("[avatars=1]");
  }

  @Test
  void aListsElementsHaveAttributesThatOnlyHibernateSees() {
    Runnable add = () -> steps.body(() -> parcel().stickers.add(new Entities.Sticker()));
    Runnable edit = () -> steps.tx(() -> parcel().stickers.getFirst().text = "a");
    Runnable check =
        () -> assertThat(parcel().stickers).extracting(it -> it.text).containsExactly("a", null);
    assertThat(withParcel(add, add, edit, steps.em::clear, check, steps::pay))
        .isEqualTo("[paid=true]");
  }

  @Test
  void aStaleHoldersChangeToTheCallersNewChildIsNeverInserted() {
    String outcome =
        withOrder(order -> {
          var line = order.addLine("y");
          loseLease(Methods::bare, line::add);
          steps.mail();
        });
    assertThat(outcome).contains(LOST).endsWith("[]");
  }

  @Test
  void anEntityThatTheBodyDetachedIsSavedUnlessAnotherWriterHasChangedIt() {
    var order = new AtomicReference<Purchase>();
    Runnable load = () -> order.set(steps.order());
    Runnable save = () -> steps.purchases.save(order.get().mail());
    Runnable detach =
        () ->
            steps.body(() -> {
              load.run();
              steps.em.clear();
            });
    assertThat(request(detach, other("UPDATE purchase SET amount = 10"), save))
        .contains(CONFLICT, "[amount=10]");
    Runnable flushed =
        () ->
            steps.body(() -> {
              load.run();
              order.get().add();
              steps.em.flush();
              steps.em.clear();
              save.run();
            });
    assertThat(request(flushed, save)).isEqualTo("[amount=1, mailed=true]");
  }
}
