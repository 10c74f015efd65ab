package dev.incumbent.coordinators.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.error.OutcomeUnknownException;
import dev.incumbent.error.UnavailableException;
import dev.incumbent.testing.Await;
import java.sql.Connection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/** What can happen between the statements of one batch on MySQL and MariaDB. */
abstract class MysqlBatchContract extends BatchContract {
  private static final Predicate<String> UPDATE = sql -> sql.startsWith(UPDATES);
  private static final Predicate<String> READ_BACK = sql -> sql.endsWith("IS NOT NULL");

  private final List<CompletableFuture<Boolean>> writes = new ArrayList<>();

  /** Updates three rows in one batch, and returns once it has been screened but not written. */
  private TappedDatabase.Hold screened() throws Exception {
    create(4);
    TappedDatabase.Hold update =
        behind(
            () -> write(name(3), 7, Stores.record(8, "a conflict"), Optional.empty()),
            () -> {
              writes.addAll(each(3, row -> write(row, 1, 2)));
              return database.holdNext(UPDATE);
            });
    Await.until(update.reached());
    return update;
  }

  private void overwrite(int row) throws Exception {
    Stores.execute(
        url, "UPDATE incumbent_election SET version = 9 WHERE election = 'e" + row + "'");
  }

  @Test
  void findsTheRowThatAnotherClientChangedAfterTheScreening() throws Exception {
    TappedDatabase.Hold update = screened();
    overwrite(1);
    update.close();
    assertThat(answers(writes)).containsExactly(true, false, true);
    assertThat(database.count(UPDATES)).isEqualTo(1);
  }

  @Test
  void reportsNoConflictForARowThatItChangedAndAnotherClientOverwrote() throws Exception {
    TappedDatabase.Hold update = screened();
    overwrite(1);
    TappedDatabase.Hold readBack = database.holdNext(READ_BACK);
    update.close();
    Await.until(readBack.reached());
    overwrite(2);
    readBack.close();
    assertThat(writes.get(0).join()).isTrue();
    assertThatThrownBy(writes.get(1)::join).hasCauseInstanceOf(OutcomeUnknownException.class);
    assertThatThrownBy(writes.get(2)::join).hasCauseInstanceOf(OutcomeUnknownException.class);
  }

  @Test
  void resendsNothingIfTheReadAfterTheCommitIsRejected() throws Exception {
    TappedDatabase.Hold update = screened();
    overwrite(1);
    TappedDatabase.Hold readBack = database.holdNext(READ_BACK);
    update.close();
    Await.until(readBack.reached());
    Stores.execute(url, "ALTER TABLE incumbent_election RENAME COLUMN version TO gone");
    readBack.close();
    for (CompletableFuture<Boolean> write : writes) {
      assertThatThrownBy(write::join).hasCauseInstanceOf(OutcomeUnknownException.class);
    }
    assertThat(database.count(UPDATES)).isEqualTo(1);
  }

  @Test
  void namesALockOnItsTableAndSendsNoSingleWrites() throws Exception {
    create(1);
    connect(url, Duration.ofSeconds(8));
    Connection dump = transaction("LOCK TABLES incumbent_election READ");
    try (dump) {
      assertThatThrownBy(write(0, 1, 2)::join)
          .hasCauseInstanceOf(UnavailableException.class)
          .hasMessageContaining("--single-transaction");
    }
    assertThat(database.count(UPDATES)).isZero();
  }

  @Test
  void batchesWithServerSidePreparedStatements() throws Exception {
    connect(url + "&useServerPrepStmts=true&useAffectedRows=true", PATIENT);
    keepsNamesAndBytesApartInOneBatch();
  }
}
