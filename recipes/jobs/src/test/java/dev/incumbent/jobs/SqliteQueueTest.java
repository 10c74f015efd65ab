package dev.incumbent.jobs;

import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import org.junit.jupiter.api.Tag;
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
}
