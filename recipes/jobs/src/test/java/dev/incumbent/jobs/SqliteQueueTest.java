package dev.incumbent.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.ZoneOffset;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("sqlite")
class SqliteQueueTest extends QueueContract {
  @TempDir Path directory;

  @Override
  String newDatabase() throws SQLException {
    String file = "jdbc:sqlite:" + directory.resolve("jobs.db");
    DriverManager.getConnection(file + "?journal_mode=WAL").close();
    return file;
  }

  /** A transaction that reads first cannot wait for the write lock. */
  @Test
  void callsWaitForARunningAttempt() throws Exception {
    Jobs jobs = worker("a");
    JobQueue queue = jobs.queue();
    queue.enqueueOrReplace("mail", "k");
    Semaphore running = new Semaphore(0);
    jobs.handleTransactional(
        PAY,
        (_, tx) -> {
          write(tx, "paid");
          running.release();
          Thread.sleep(300);
        });

    queue.enqueue("pay");
    running.acquire();
    assertThat(queue.cancel("mail", "k")).isTrue();
    queue.enqueue("pay");
    running.acquire();
    queue.repeat("mail", "k", "0 0 0 * * *", ZoneOffset.UTC);
  }
}
