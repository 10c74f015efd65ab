package dev.incumbent.lab.demo;

import dev.incumbent.Incumbent;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.jobs.JobDefinition;
import dev.incumbent.jobs.JobListener;
import dev.incumbent.jobs.JobRun;
import dev.incumbent.jobs.Jobs;
import dev.incumbent.jobs.RunRecord;
import dev.incumbent.jobs.RunState;
import dev.incumbent.lab.harness.StdinCommands;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.concurrent.CountDownLatch;
import org.h2.jdbcx.JdbcConnectionPool;
import org.jspecify.annotations.Nullable;

/**
 * A replica whose job inserts an invoice, and commits only after the command {@code go}. The
 * command {@code run} requests a run.
 *
 * <p>Its arguments are the coordinator's URI, the database's URL and the job's name.
 */
final class DemoJobReplica implements JobListener {
  static final String READY = "ready";
  static final String INSERTED = "inserted";
  static final String SUCCEEDED = "succeeded";

  private DemoJobReplica() {}

  public static void main(String[] arguments) throws Exception {
    String job = arguments[2];
    CountDownLatch mayCommit = new CountDownLatch(1);
    FencedDataSource database =
        FencedDataSource.of(JdbcConnectionPool.create(arguments[1], "sa", ""));
    try (Incumbent incumbent = Incumbent.connect(arguments[0]);
        Jobs jobs = Jobs.builder(incumbent, database).build()) {
      var _ = jobs.observe(new DemoJobReplica());
      jobs.scheduleTransactional(
          JobDefinition.onRequest(job),
          (run, connection) -> {
            insertInvoice(run, connection);
            System.out.println(INSERTED);
            mayCommit.await();
          });
      System.out.println(READY);
      StdinCommands.read(command -> {
        switch (command[0]) {
          case "run" -> jobs.runNow(job);
          case "go" -> mayCommit.countDown();
          default -> throw StdinCommands.unknown(command[0]);
        }
      });
    }
  }

  @Override
  public void recorded(RunRecord run, @Nullable Throwable error) {
    if (run.state() == RunState.SUCCEEDED) {
      System.out.println(SUCCEEDED);
    }
  }

  private static void insertInvoice(JobRun run, Connection connection) throws SQLException {
    try (PreparedStatement insert =
        connection.prepareStatement("INSERT INTO invoice VALUES (?, ?)")) {
      insert.setString(1, run.job());
      insert.setInt(2, run.attempt());
      insert.executeUpdate();
    }
  }
}
