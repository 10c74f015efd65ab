package dev.incumbent.spring.comparison;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.spring.comparison.Shop.Mode;
import jakarta.persistence.AttributeConverter;
import jakarta.persistence.CascadeType;
import jakarta.persistence.Column;
import jakarta.persistence.ConstraintMode;
import jakarta.persistence.Convert;
import jakarta.persistence.Embeddable;
import jakarta.persistence.Entity;
import jakarta.persistence.FetchType;
import jakarta.persistence.ForeignKey;
import jakarta.persistence.Id;
import jakarta.persistence.JoinColumn;
import jakarta.persistence.ManyToMany;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.MappedSuperclass;
import jakarta.persistence.OneToMany;
import jakarta.persistence.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.hibernate.annotations.ColumnDefault;
import org.hibernate.annotations.DynamicInsert;
import org.hibernate.annotations.DynamicUpdate;
import org.hibernate.annotations.Immutable;
import org.hibernate.annotations.JdbcTypeCode;
import org.hibernate.annotations.Subselect;
import org.hibernate.type.SqlTypes;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;
import org.springframework.jdbc.core.JdbcTemplate;

/** T-1 for rows that differ from their entities without any other writer. */
@Tag("spring")
@Timeout(120)
@Isolated
class StoredFormsTest extends SharedViewFixture {
  private static final String CONFLICT = "Another writer has changed";
  private static final String UNPAID =
      "SELECT row_number() OVER (ORDER BY supplier) AS id, supplier FROM bill WHERE NOT paid";

  @MappedSuperclass
  public static class Numbered {
    @Id long id;
    String supplier;
  }

  @Entity
  @Table(name = "due")
  @Immutable
  public static class Due extends Numbered {}

  @Entity
  @Table(name = "mutable_due")
  public static class MutableDue extends Numbered {}

  @Entity
  @Subselect(UNPAID)
  public static class SelectedDue extends Numbered {}

  @Entity
  @Table(name = "open_bill")
  public static class OpenBill extends Numbered {}

  @Entity(name = "Booking")
  @DynamicInsert
  public static class Booking {
    @Id long id = 1;
    int seats;

    @ManyToOne
    @JoinColumn(foreignKey = @ForeignKey(ConstraintMode.NO_CONSTRAINT))
    Entities.Coupon coupon;

    @ColumnDefault("'NEW'")
    String status;

    @JdbcTypeCode(SqlTypes.JSON)
    String progress = "{\"step\":1,\"by\":1}";

    @Column(columnDefinition = "char(5)")
    String code = "a";

    @Column(columnDefinition = "real")
    double weight = 0.123456789;

    @Override
    public String toString() {
      return List.of(progress, code, weight).toString();
    }
  }

  @Entity(name = "Journal")
  public static class Journal {
    @Id long id = 1;

    @OneToMany(cascade = CascadeType.ALL)
    @JoinColumn(name = "journal_id")
    List<Posting> postings = new ArrayList<>();

    @ManyToOne
    @JoinColumn(foreignKey = @ForeignKey(ConstraintMode.NO_CONSTRAINT))
    Posting other;
  }

  @Entity(name = "Posting")
  @Immutable
  public static class Posting {
    @Id long id;

    @Column(columnDefinition = "char(5)")
    String code = "a";
  }

  @Entity(name = "Meter")
  public static class Meter {
    @Id long id;
    double reading;
    int revision;
  }

  @Entity(name = "Payee")
  @Immutable
  public static class Payee extends Numbered {
    public String supplier() {
      return supplier;
    }
  }

  @Entity(name = "Mandate")
  @Immutable
  public static class Mandate {
    @Id long id;
    @ManyToOne Payee payee;
  }

  @Embeddable
  public static class Footer {
    @ManyToOne Payee contact;
  }

  @Entity(name = "Statement")
  @DynamicUpdate
  public static class Statement {
    @Id long id;
    int pages;
    String note;

    @ManyToOne(fetch = FetchType.LAZY, cascade = CascadeType.PERSIST)
    Payee direct;

    @ManyToOne Payee added;
    @ManyToOne Mandate mandate;
    @ManyToMany List<Payee> payees;
    Footer footer;

    @Override
    public String toString() {
      return direct.supplier()
          + mandate.payee.supplier()
          + payees.getFirst().supplier()
          + footer.contact.supplier();
    }
  }

  /** Has no {@code equals}. */
  public static class Secret {
    final List<String> words = new ArrayList<>();
  }

  /** Like encryption, this never gives the same text twice. */
  public static class Salting implements AttributeConverter<Secret, String> {
    @Override
    public String convertToDatabaseColumn(Secret secret) {
      return UUID.randomUUID() + ":" + String.join(",", secret.words);
    }

    @Override
    public Secret convertToEntityAttribute(String text) {
      var secret = new Secret();
      secret.words.addAll(List.of(text.substring(text.indexOf(':') + 1).split(",", -1)));
      return secret;
    }
  }

  @Entity(name = "Vault")
  public static class Vault {
    @Id long id;
    int visits;

    @Convert(converter = Salting.class)
    Secret secret;
  }

  @BeforeAll
  static void createViews() {
    shop.rows.execute(
        """
        DROP TABLE due, mutable_due, open_bill, payee CASCADE;
        CREATE FUNCTION revise() RETURNS trigger LANGUAGE plpgsql
          AS 'BEGIN NEW.revision = OLD.revision + 1; RETURN NEW; END';
        CREATE TRIGGER revise BEFORE UPDATE ON meter FOR EACH ROW EXECUTE FUNCTION revise();
        CREATE TABLE bill (id bigint, supplier text, paid boolean DEFAULT false);
        CREATE VIEW due AS %s; CREATE VIEW mutable_due AS TABLE due;
        CREATE VIEW payee AS SELECT id, supplier FROM bill;
        INSERT INTO mandate (id, payee_id) VALUES (1, 1);
        INSERT INTO statement (id, pages, direct_id, mandate_id, contact_id) VALUES (1, 0, 1, 1, 1);
        INSERT INTO statement_payees (statement_id, payees_id) VALUES (1, 1);
        CREATE VIEW open_bill AS SELECT id, supplier FROM bill WHERE NOT paid\
        """
            .formatted(UNPAID));
  }

  @Test
  void t1_anImmutableEntityIsNeverOverwritten() {
    assertThat(same(() -> payAll(Due.class))).isEqualTo("[A, B, C, D]");
    Supplier<Object> again =
        () -> {
          Due first = steps.em.find(Due.class, 1L);
          other("UPDATE bill SET paid = true WHERE id = 1").run();
          return first.supplier
              + shop.call(Scenarios.REQUIRED, () -> steps.em.find(Due.class, 1L).supplier)
              + first.supplier;
        };
    assertThat(run(Mode.LOCK, again)).isEqualTo("ABA");
  }

  @Test
  void anImmutableEntityToWhichAnotherCascadesStaysAttached() {
    var attached = new ArrayList<Boolean>();
    Supplier<Object> request =
        () -> {
          var journal = new Journal();
          journal.postings.add(new Posting());
          journal.other = new Posting();
          journal.other.id = 1;
          steps.tx(() -> List.of(journal.other, journal).forEach(steps.em::persist));
          Posting other = journal.other;
          steps.pay();
          steps.mail();
          attached.add(steps.em.contains(other));
          return journal.postings.getFirst().code + other.code;
        };
    assertThat(same(request)).isEqualTo("aa");
    assertThat(attached).containsExactly(true, false, false);
  }

  @Test
  void anImmutableEntityThatABodyHasInsertedStaysInPlace() {
    Supplier<Object> request =
        () -> {
          var journal = new Journal();
          journal.other = new Posting();
          steps.body(() -> List.of(journal.other, journal).forEach(steps.em::persist));
          steps.pay();
          return journal.other.code + steps.em.contains(journal.other);
        };
    assertThat(same(request)).isEqualTo("atrue");
  }

  @Test
  void t1_aChangedRowOfASubselectOrAReadOnlyViewRejectsTheCall() {
    for (var type : List.of(MutableDue.class, SelectedDue.class)) {
      assertThat(run(Mode.PLAIN, () -> payAll(type))).isEqualTo("[A, B, C, D]");
      assertThat(run(Mode.LOCK, () -> payAll(type))).contains("RejectedException", "@Immutable");
      assertThat(column("SELECT supplier FROM bill WHERE paid")).containsExactly("A");
      Supplier<Object> unchanged =
          () -> steps.em.find(type, 1L).supplier + shop.call(Methods::bare, () -> "");
      assertThat(same(unchanged)).isEqualTo("A");
    }
  }

  @Test
  void anUpdatableViewIsReadAgainLikeATable() {
    Supplier<Object> request =
        () -> {
          OpenBill bill = steps.em.find(OpenBill.class, 1L);
          other("UPDATE bill SET supplier = 'Z'").run();
          return shop.call(Scenarios.REQUIRED, () -> bill.supplier);
        };
    assertThat(run(Mode.LOCK, request)).isEqualTo("Z");
  }

  private static List<String> payAll(Class<? extends Numbered> type) {
    var query = steps.em.createQuery("from " + type.getName() + " order by id", type);
    List<String> paid = new ArrayList<>();
    for (Numbered due : query.getResultList()) {
      steps.body(() -> {
        paid.add(due.supplier);
        steps.update("bill SET paid = true WHERE supplier = '" + due.supplier + "'");
      });
    }
    return paid;
  }

  @Test
  void t1_theRequestChangesWhatTheDatabaseStoredInAnotherForm() {
    List<Consumer<Booking>> changes =
        List.of(
            it -> it.status = it.status == null ? "CONFIRMED" : "SENT",
            it -> it.progress = it.progress.replace("1,", "11,"),
            it -> it.code += "b",
            it -> it.weight += 0.1);
    List<Consumer<Runnable>> transactions = List.of(steps::tx, steps::body);
    for (Consumer<Booking> change : changes) {
      for (Consumer<Runnable> transaction : transactions) {
        Supplier<Object> twice =
            () -> {
              Booking booking = book();
              for (int i = 0; i < 2; i++) {
                change.accept(booking);
                transaction.accept(() -> steps.em.merge(booking));
              }
              return booking + " " + column("SELECT (progress, code, weight)::text FROM booking");
            };
        assertThat(same(twice)).doesNotContain("failed");
      }
    }
  }

  /** The driver changes to binary results after five executions of a statement. */
  @Test
  void aRealThatIsReadInAnotherFormatIsNoConflict() {
    Supplier<Object> request =
        () -> {
          other("INSERT INTO booking (id, seats, weight) VALUES (1, 0, 0.1)").run();
          String once = "SELECT * FROM booking -- " + UUID.randomUUID();
          var booking = (Booking) steps.em.createNativeQuery(once, Booking.class).getSingleResult();
          booking.weight = 2;
          for (int i = 0; i < 40; i++) {
            steps.call(Methods::bare, () -> {});
          }
          return booking.weight;
        };
    assertThat(same(request)).isEqualTo("2.0");
  }

  @Test
  void theBodysResultKeepsItsValues() {
    assertThat(same(() -> book().status + " " + column("SELECT status FROM booking")))
        .isEqualTo("null [NEW]");
  }

  @Test
  void aCallerWithoutATransactionOrWithADetachedEntitySavesItToo() {
    Supplier<Object> detached =
        () -> {
          Booking booking = book();
          steps.em.clear();
          booking.code = "b";
          steps.tx(() -> steps.em.merge(booking));
          return column("SELECT code FROM booking");
        };
    assertThat(same(detached)).isEqualTo("[b    ]");
    Runnable scope =
        () -> {
          Booking booking = steps.em.find(Booking.class, 1L);
          steps.body(() -> {});
          for (String code : List.of("b", "c")) {
            booking.code = code;
            steps.tx(() -> steps.em.merge(booking));
          }
        };
    Supplier<Object> scoped =
        () -> {
          book();
          steps.plain(Methods::notSupported, scope);
          return column("SELECT code FROM booking");
        };
    assertThat(same(scoped)).isEqualTo("[c    ]");
  }

  @Test
  void t1_anotherWritersChangeIsStillAConflict() {
    Runnable change = other("UPDATE booking SET status = 'CANCELLED'");
    Runnable confirm = () -> steps.tx(() -> steps.em.find(Booking.class, 1L).status = "CONFIRMED");
    Runnable beforeRelease =
        () ->
            steps.call(
                Methods::bare,
                () -> {
                  steps.tx(() -> steps.em.persist(new Booking()));
                  change.run();
                });
    for (var scenario :
        List.of(
            steps.run("after", StoredFormsTest::book, change, confirm),
            steps.run("before", beforeRelease, confirm))) {
      assertThat(run(Mode.LOCK, scenario.request)).contains(CONFLICT);
      assertThat(column("SELECT status FROM booking")).containsExactly("CANCELLED");
    }
  }

  @Test
  void aBodyInsertsARowThatItMayNotRead() {
    shop.rows.execute(
        """
        CREATE ROLE writer; GRANT INSERT ON booking TO writer;
        DO $$ BEGIN EXECUTE format('GRANT USAGE ON SCHEMA %I TO writer', current_schema); END $$\
        """);
    Supplier<Object> request =
        () -> {
          steps.body(() -> {
            shop.context.getBean(JdbcTemplate.class).execute("SET LOCAL ROLE writer");
            steps.em.persist(new Booking());
          });
          return column("SELECT status FROM booking");
        };
    assertThat(same(request)).isEqualTo("[NEW]");
  }

  @Test
  void aBodyUpdatesARowThatCanNoLongerBeLoaded() {
    Supplier<Object> request =
        () -> {
          Booking booking = book();
          steps.body(() -> {
            booking.coupon = steps.em.find(Entities.Coupon.class, 1L).hide();
            booking.code = "b";
          });
          return column("SELECT code FROM booking");
        };
    assertThat(same(request)).isEqualTo("[b    ]");
  }

  @Test
  void aBodyChangesItsSchemaAfterAnUpdate() {
    Supplier<Object> request =
        () -> {
          Booking booking = book();
          steps.body(() -> {
            booking.code = "b";
            steps.em.flush();
            shop.context.getBean(JdbcTemplate.class).execute("SET LOCAL search_path = public");
          });
          return column("SELECT code FROM booking");
        };
    assertThat(same(request)).isEqualTo("[b    ]");
  }

  @Test
  void t1_aTriggersChangeOfAnotherColumnIsNoConflict() {
    Supplier<Object> request =
        () -> {
          Meter meter = steps.em.find(Meter.class, 1L);
          steps.body(() -> meter.reading++);
          steps.em.clear();
          meter.reading++;
          steps.tx(() -> steps.em.merge(meter));
          return column("SELECT (reading, revision)::text FROM meter");
        };
    assertThat(same(request)).isEqualTo("[(123456794,2)]");
  }

  @Test
  void t1_aColumnThatADynamicUpdateLeavesOutIsNotItsOwnWrite() {
    Supplier<Object> request =
        () -> {
          Statement statement = steps.em.find(Statement.class, 1L);
          steps.body(() -> {
            other("UPDATE statement SET note = 'other'").run();
            statement.pages++;
          });
          steps.tx(() -> statement.note = "own");
          return "";
        };
    assertThat(run(Mode.LOCK, request)).contains(CONFLICT);
  }

  /** As a real, 123456792 is printed as 123456790. */
  @Test
  void t1_twoAmountsAreNotTakenForTheFormsOfOneReal() {
    Supplier<Object> request =
        () -> {
          Meter meter = steps.em.find(Meter.class, 1L);
          other("UPDATE meter SET reading = reading - 2").run();
          steps.body(() -> meter.reading -= 10);
          return column("SELECT reading::text FROM meter");
        };
    assertThat(run(Mode.LOCK, request)).isEqualTo("[123456780]");
  }

  @Test
  void t1_referencesToAReplacedImmutableEntityLeadToItsNewValues() {
    Supplier<Object> request =
        () -> {
          Statement statement = steps.em.find(Statement.class, 1L);
          Payee old = statement.direct;
          String before = statement.toString();
          statement.added = old;
          other("UPDATE bill SET supplier = 'Z'").run();
          Object seen = shop.call(Scenarios.REQUIRED, statement::toString);
          return List.of(
              before, seen, old.supplier(), column("SELECT added_id::text FROM statement"));
        };
    assertThat(run(Mode.LOCK, request)).isEqualTo("[AAAA, ZZZZ, A, [1]]");
  }

  @Test
  void t1_aConverterThatEncryptsChangesNoResult() {
    Supplier<Vault> vault = () -> steps.em.find(Vault.class, 1L);
    Supplier<Object> request =
        () -> {
          Secret secret = vault.get().secret;
          steps.body(() -> vault.get().visits++);
          steps.body(() -> secret.words.add("b"));
          steps.tx(() -> secret.words.add("c"));
          return column("SELECT visits || split_part(secret, ':', 2) FROM vault");
        };
    assertThat(same(request)).isEqualTo("[1a,b,c]");
    Runnable change = () -> vault.get().secret.words.add("b");
    Runnable other = other("UPDATE vault SET secret = 'salt:z'");
    assertThat(run(Mode.LOCK, steps.run("both", change, other, steps::pay).request))
        .contains(CONFLICT);
    Runnable unsaved = () -> steps.call(Methods::bare, change);
    assertThat(run(Mode.LOCK, steps.run("unsaved", unsaved, steps::mail).request))
        .contains("did not save it");
  }

  private static Booking book() {
    var booking = new Booking();
    steps.body(() -> steps.em.persist(booking));
    return booking;
  }

  private static List<String> column(String query) {
    return shop.context.getBean(JdbcTemplate.class).queryForList(query, String.class);
  }

  /** Returns the response, which is the same with and without an annotation. */
  private static String same(Supplier<Object> request) {
    String plain = run(Mode.PLAIN, request);
    assertThat(run(Mode.LOCK, request)).isEqualTo(plain);
    assertThat(run(Mode.LEADER, request)).isEqualTo(plain);
    return plain;
  }

  private static String run(Mode mode, Supplier<Object> request) {
    shop.rows.execute(
        """
        DELETE FROM bill; DELETE FROM booking; DELETE FROM vault;
        DELETE FROM posting; DELETE FROM journal; DELETE FROM meter;
        INSERT INTO meter (id, reading, revision) VALUES (1, 123456792, 0);
        INSERT INTO bill VALUES (1, 'A'), (2, 'B'), (3, 'C'), (4, 'D');
        INSERT INTO vault (id, visits, secret) VALUES (1, 0, 'salt:a')\
        """);
    return shop.request(mode, 1, request).response();
  }
}
