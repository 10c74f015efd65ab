package dev.incumbent.lab.bench.database;

import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.Candidacy;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.fence.jdbc.ClaimReservation;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.spi.Coordinators;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Objects;

/**
 * A candidate process of {@link DatabaseCrashBenchmark}. Prints {@code started}, and {@code elected
 * TOKEN NANOS} when its work starts. Exits when its stdin closes.
 */
public final class DatabaseCandidate {
  static final long LOCK_POLL_MILLIS = 100;

  private DatabaseCandidate() {}

  /**
   * Takes the {@link DatabaseSystem}, the schema and its own number. The URL is the first line of
   * stdin, because arguments are visible to every user of the machine.
   */
  public static void main(String[] args) throws Exception {
    BufferedReader input =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    String url = Objects.requireNonNull(input.readLine(), "URL");
    DatabaseSystem system = DatabaseSystem.valueOf(args[0]);
    String schema = args[1];
    long number = Long.parseLong(args[2]);
    if (system == DatabaseSystem.ADVISORY_LOCK) {
      try (Connection connection = BenchSchema.database(url).getConnection()) {
        System.out.println("started");
        while (!tryLock(connection, url, schema)) {
          Thread.sleep(LOCK_POLL_MILLIS);
        }
        elected(number);
        input.readLine();
      }
      return;
    }
    FencedDataSource fenced =
        FencedDataSource.builder(BenchSchema.database(url)).schema(schema).build();
    fenced.create();
    CampaignConfig.Builder config =
        CampaignConfig.of(new ElectionName("bench"), new CandidateName("c" + number))
            .fencedBy(fenced.fence());
    ClaimReservation kept = fenced.reserveClaimConnections();
    try (kept;
        Coordinator coordinator =
            Coordinators.connect(
                new BenchSchema(url, schema).coordinatorUrl(), ClientConfig.ofThisProcess())) {
      Candidacy _ =
          coordinator.campaign(
              (system == DatabaseSystem.FAST_FAILOVER ? config.fastFailover() : config).build(),
              leadership -> {
                elected(leadership.token().value());
                leadership.stopSignal().await();
                System.out.println("stop " + leadership.token().value() + " " + System.nanoTime());
              });
      System.out.println("started");
      input.readLine();
    }
  }

  private static boolean tryLock(Connection connection, String url, String name)
      throws SQLException {
    String query =
        BenchSchema.isMysql(url)
            ? "SELECT GET_LOCK(?, 0)"
            : "SELECT pg_try_advisory_lock(hashtextextended(?, 0))";
    try (PreparedStatement statement = connection.prepareStatement(query)) {
      statement.setString(1, name);
      try (ResultSet rows = statement.executeQuery()) {
        return rows.next() && rows.getBoolean(1);
      }
    }
  }

  private static void elected(long token) {
    long nanos = System.nanoTime();
    System.out.println("elected " + token + " " + nanos);
  }
}
