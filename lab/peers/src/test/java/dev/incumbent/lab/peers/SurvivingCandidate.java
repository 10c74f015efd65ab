package dev.incumbent.lab.peers;

import com.zaxxer.hikari.HikariDataSource;
import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Leadership;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.spi.Coordinators;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;

/**
 * An Incumbent candidate that survives outages, with its coordinator's default TTL. While it leads,
 * it writes to the ledger through the fence. It exits when stdin closes.
 */
final class SurvivingCandidate {
  private SurvivingCandidate() {}

  /** Takes the coordinator's URI, the candidate's name, and the election. */
  public static void main(String[] args) throws Exception {
    HikariDataSource pool = new HikariDataSource();
    pool.setJdbcUrl(System.getProperty(LedgerWriter.URL));
    pool.setMaximumPoolSize(FencedDataSource.CLAIM_CONNECTIONS + 2);
    FencedDataSource database = FencedDataSource.of(pool);
    var unusedReservation = database.reserveClaimConnections();
    CampaignConfig campaign =
        CampaignConfig.of(new ElectionName(args[2]), new CandidateName(args[1]))
            .fencedBy(database.fence())
            .surviveOutages(Duration.ofMinutes(30))
            .build();
    ClientConfig client = ClientConfig.of(args[1]).withDefaultTtl(Coordinators.defaultTtl(args[0]));
    var unusedCandidacy =
        Coordinators.connect(args[0], client).campaign(campaign, it -> lead(it, database));
    var unusedInput = System.in.readAllBytes();
    System.exit(0);
  }

  private static void lead(Leadership leadership, FencedDataSource database)
      throws InterruptedException {
    System.out.println("elected " + leadership.token() + " " + System.nanoTime());
    while (leadership.stopSignal().cause().isEmpty()) {
      try (Connection connection = database.getConnection();
          Statement statement = connection.createStatement()) {
        statement.execute(LedgerWriter.insert(leadership.election().value()));
      } catch (SQLException | RuntimeException e) {
        System.err.println("a write failed: " + e);
      }
      Thread.sleep(LedgerWriter.PAUSE_MILLIS);
    }
  }
}
