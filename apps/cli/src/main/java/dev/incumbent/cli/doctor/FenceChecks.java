package dev.incumbent.cli.doctor;

import dev.incumbent.cli.GlobalOptions;
import dev.incumbent.cli.doctor.Finding.Check;
import dev.incumbent.cli.doctor.Finding.Grade;
import dev.incumbent.cli.fence.FenceLocation;
import dev.incumbent.cli.fence.ProtectedTables;
import dev.incumbent.cli.fence.ProtectedTables.ProtectionReport;
import dev.incumbent.error.FailureCode;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Checks the fence's PostgreSQL database: its protected tables, and Pgpool-II in front of it. */
final class FenceChecks {
  @Option(
      names = "--fence",
      paramLabel = "URL",
      description =
          "Check the protected tables and the pooler of this PostgreSQL database, or the replicas of this Kafka fence. Default: the "
              + "coordinator, if that is PostgreSQL.")
  private @Nullable String url;

  /**
   * Rejects a URL that is not PostgreSQL's or Kafka's. Returns empty if there is nothing to report.
   */
  List<Finding> run(GlobalOptions options, boolean isCoordinatorReadable, Duration timeout)
      throws InterruptedException {
    FenceLocation location = FenceLocation.of(url == null ? options.coordinatorUri() : url);
    if (url != null && url.startsWith("kafka:")) {
      return List.of(ReplicaCheck.run(location, options));
    }
    if (url == null && !(isCoordinatorReadable && location.isPostgres())) {
      return List.of();
    }
    Optional<Finding> tables = checkTables(new ProtectedTables(location, options));
    return Stream.concat(tables.stream(), checkPgpool(location, options, timeout).stream())
        .toList();
  }

  private static Optional<Finding> checkPgpool(
      FenceLocation location, GlobalOptions options, Duration timeout) throws InterruptedException {
    try {
      return Optional.of(
          location.callWithin(
              timeout,
              FailureCode.UNAVAILABLE,
              () -> judgePgpool(location.databaseWithSimpleQueries(options))));
    } catch (InterruptedException e) {
      throw e;
    } catch (Exception _) {
      // Only Pgpool-II knows the command, and the other checks report an unreachable server.
      return Optional.empty();
    }
  }

  private static Finding judgePgpool(DataSource database) throws SQLException {
    try (Connection connection = database.getConnection();
        Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery("PGPOOL SHOW failover_on_backend_shutdown")) {
      return rows.next() && rows.getString(1).equals("off")
          ? Finding.ok(Check.PGPOOL, "failover_on_backend_shutdown = off")
          : Finding.warn(
              Check.PGPOOL,
              "failover_on_backend_shutdown = on: a claim terminates no session, so a fenced"
                  + " transaction is rolled back if it is idle for longer than the remaining lease",
              "Set it to off in pgpool.conf, and enable Pgpool-II's health check.");
    }
  }

  private Optional<Finding> checkTables(ProtectedTables tables) throws InterruptedException {
    try {
      ProtectionReport report = tables.inspect();
      return url == null && report.names().isEmpty()
          ? Optional.empty()
          : Optional.of(judge(report));
    } catch (InterruptedException e) {
      throw e;
    } catch (Exception e) {
      Grade grade = url == null ? Grade.SKIP : Grade.FAIL;
      return Optional.of(new Finding(Check.PROTECTION, grade, String.valueOf(e.getMessage()), ""));
    }
  }

  private static Finding judge(ProtectionReport report) {
    String names =
        report.names().isEmpty()
            ? "no table is protected"
            : "protected tables: " + String.join(", ", report.names());
    if (report.problems().isEmpty()) {
      return Finding.ok(Check.PROTECTION, names);
    }
    return new Finding(
        Check.PROTECTION,
        report.isBroken() ? Grade.FAIL : Grade.WARN,
        String.join("; ", report.problems()) + "; " + names,
        "Repeat the table's 'incumbent fence protect' command, or its SQL.");
  }
}
