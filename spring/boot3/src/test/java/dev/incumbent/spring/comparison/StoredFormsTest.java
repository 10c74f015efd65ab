package dev.incumbent.spring.comparison;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.spring.comparison.Shop.Mode;
import jakarta.persistence.AttributeConverter;
import jakarta.persistence.CascadeType;
import jakarta.persistence.Column;
import jakarta.persistence.ConstraintMode;
import jakarta.persistence.Convert;
import jakarta.persistence.Entity;
import jakarta.persistence.ForeignKey;
import jakarta.persistence.Id;
import jakarta.persistence.JoinColumn;
import jakarta.persistence.ManyToOne;
import jakarta.persistence.MappedSuperclass;
import jakarta.persistence.OneToMany;
import jakarta.persistence.Table;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.hibernate.SessionFactory;
import org.hibernate.annotations.ColumnDefault;
import org.hibernate.annotations.DynamicInsert;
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
        DROP TABLE due, mutable_due, open_bill;
        CREATE TABLE bill (id bigint, supplier text, paid boolean DEFAULT false);
        CREATE VIEW due AS %s; CREATE VIEW mutable_due AS TABLE due;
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
          steps.pay();
          steps.mail();
          attached.add(steps.em.contains(journal.other));
          return journal.postings.getFirst().code + journal.other.code;
        };
    assertThat(same(request)).isEqualTo("aa");
    assertThat(attached).containsExactly(true, false, false);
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
  void anUpdateOfANumberReadsNothingBack() {
    var counts = steps.em.getEntityManagerFactory().unwrap(SessionFactory.class).getStatistics();
    counts.setStatisticsEnabled(true);
    assertThat(request(counts::clear, () -> steps.body(() -> steps.ticket().add())))
        .isEqualTo("[ticket.amount=1]");
    assertThat(counts.getEntityLoadCount()).isOne();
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
        DELETE FROM posting; DELETE FROM journal;
        INSERT INTO bill VALUES (1, 'A'), (2, 'B'), (3, 'C'), (4, 'D');
        INSERT INTO vault (id, visits, secret) VALUES (1, 0, 'salt:a')\
        """);
    return shop.request(mode, 1, request).response();
  }
}
