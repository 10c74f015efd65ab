package dev.incumbent.lab.peers;

import com.zaxxer.hikari.HikariDataSource;
import dev.incumbent.Incumbent;
import dev.incumbent.LeadOptions;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Elections;
import dev.incumbent.election.Freshness;
import dev.incumbent.election.Leadership;
import dev.incumbent.fence.jdbc.FencedDataSource;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * A fenced candidate in several elections, with its coordinator's default TTL and a default pool.
 * It prints {@code queued} when all have a standby, and {@code elected} when its work has started
 * in all. It exits when stdin closes.
 */
final class FencedCandidate {
  private static final AtomicInteger LEADING = new AtomicInteger();

  private FencedCandidate() {}

  /**
   * Takes the coordinator's URI, the candidate's name, the elections' prefix and number, the
   * database's URL, and whether to detect crashes in it.
   */
  public static void main(String[] args) throws Exception {
    int elections = Integer.parseInt(args[3]);
    HikariDataSource pool = new HikariDataSource();
    pool.setJdbcUrl(args[4]);
    FencedDataSource database = FencedDataSource.of(pool);
    var unusedReservation = database.reserveClaimConnections();
    Incumbent incumbent = Incumbent.connect(args[0]);
    LeadOptions options = LeadOptions.defaults().candidate(args[1]).fencedBy(database.fence());
    if (Boolean.parseBoolean(args[5])) {
      incumbent.detectCrashesIn(pool);
      options = options.fastFailover();
    }
    for (int i = 0; i < elections; i++) {
      var _ = incumbent.lead(args[2] + "-" + i, options, it -> lead(it, elections));
    }
    for (int i = 0; i < elections; i++) {
      while (LEADING.get() == 0
          && !hasStandby(incumbent.coordinator().elections(), args[2] + "-" + i)) {
        Thread.sleep(100);
      }
    }
    System.out.println("queued");
    var unusedInput = System.in.readAllBytes();
    System.exit(0);
  }

  private static boolean hasStandby(Elections elections, String name) {
    return elections
        .find(new ElectionName(name), Freshness.LINEARIZABLE)
        .thenApply(read -> read.value().filter(it -> !it.view().queue().isEmpty()).isPresent())
        .exceptionally(_ -> false)
        .join();
  }

  private static void lead(Leadership leadership, int elections) throws InterruptedException {
    if (LEADING.incrementAndGet() == elections) {
      long nanos = System.nanoTime();
      System.out.println("elected " + leadership.token() + " " + nanos);
    }
    try {
      leadership.stopSignal().await();
    } finally {
      LEADING.decrementAndGet();
      System.out.println("stop " + leadership.token() + " " + System.nanoTime());
    }
  }
}
