package dev.incumbent.coordinators.run;

import com.zaxxer.hikari.HikariDataSource;
import dev.incumbent.Incumbent;
import dev.incumbent.LeadOptions;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Freshness;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.spi.ClientConfig;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/** The program of a {@link CrashProcess}. It also runs on 0.9.0, if it does not detect crashes. */
final class CrashProgram {
  private CrashProgram() {}

  /** Takes the coordinator, the database, the election, its name, and the two options. */
  public static void main(String[] arguments) throws Exception {
    FencedDataSource data = FencedDataSource.of(pool(arguments[1]));
    data.create();
    Incumbent incumbent =
        Incumbent.connect(
            arguments[0], ClientConfig.of(arguments[3]).withTtl(Duration.ofSeconds(10)));
    HikariDataSource lent = pool(arguments[1]);
    lent.getConnection().close();
    if (Boolean.parseBoolean(arguments[4])) {
      incumbent.detectCrashesIn(lent);
    }
    LeadOptions options =
        LeadOptions.defaults().candidate(arguments[3]).fencedBy(data.fence()).fastFailover();
    var _ =
        incumbent.lead(
            arguments[2],
            Boolean.parseBoolean(arguments[5])
                ? options.surviveOutages(Duration.ofMinutes(5))
                : options,
            leadership -> {
              var found =
                  incumbent
                      .coordinator()
                      .elections()
                      .find(new ElectionName(arguments[2]), Freshness.LINEARIZABLE)
                      .get();
              var ends =
                  found.value().orElseThrow().view().history().stream()
                      .map(it -> it.reason().name());
              System.out.println("leads after " + ends.toList());
              leadership.stopSignal().await();
              System.out.println("stopped leading");
            });
    new Thread(() -> reportProbes(lent)).start();
    System.in.readAllBytes();
    Runtime.getRuntime().halt(0);
  }

  /** The second connection is borrowed for the first probe, and kept. */
  private static void reportProbes(HikariDataSource lent) {
    for (int seen = 0; seen < 20; ) {
      LockSupport.parkNanos(50_000_000);
      seen += lent.getHikariPoolMXBean().getActiveConnections() == 2 ? 1 : 0;
    }
    System.out.println("is probing");
  }

  private static HikariDataSource pool(String url) {
    HikariDataSource pool = new HikariDataSource();
    pool.setJdbcUrl(url);
    pool.setMaximumPoolSize(3);
    return pool;
  }
}
