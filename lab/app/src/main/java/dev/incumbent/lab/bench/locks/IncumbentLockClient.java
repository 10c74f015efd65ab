package dev.incumbent.lab.bench.locks;

import com.zaxxer.hikari.HikariDataSource;
import dev.incumbent.Incumbent;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.lab.harness.BusyClients;
import dev.incumbent.lab.harness.JobWorkload;
import dev.incumbent.lab.harness.LockRequests;
import dev.incumbent.lab.harness.LockWorkload;
import dev.incumbent.locks.LockTimeoutException;
import dev.incumbent.locks.Locks;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A process of {@code bench locks} with Incumbent at its defaults. Takes the database's URL, and
 * the cluster's URI unless the elections are in that database.
 */
public final class IncumbentLockClient {
  private static @Nullable AutoCloseable reservation;

  private IncumbentLockClient() {}

  public static void main(String[] arguments) throws Exception {
    HikariDataSource pool = new HikariDataSource();
    pool.setJdbcUrl(arguments[0]);
    pool.setMaximumPoolSize(JobWorkload.POOL_SIZE);
    FencedDataSource database = FencedDataSource.of(pool);
    database.create();
    try (Incumbent incumbent =
        arguments.length > 1 ? Incumbent.connect(arguments[1]) : Incumbent.connect(pool)) {
      Locks fenced = Locks.builder(incumbent, "fenced").fencedBy(database.fence()).build();
      Locks bare = Locks.builder(incumbent, "bare").build();
      // Built on first use, because the cluster and 0.6 have no wide groups.
      Map<Integer, Locks> wide = new ConcurrentHashMap<>();
      Function<Integer, Locks> build =
          it -> Locks.builder(incumbent, "wide" + it).wide().fencedBy(database.fence()).build();
      new LockWorkload(
              database,
              (key, updates, wait, body) -> {
                int group = key / LockRequests.GROUP_KEYS;
                reserveForClaims(database, group > 0);
                Locks narrow = updates ? fenced : bare;
                hold(group == 0 ? narrow : wide.computeIfAbsent(group, build), key, wait, body);
              })
          .serve();
    }
  }

  /** The starter reserves connections, which a claim validates. Plain Java has none by default. */
  private static synchronized void reserveForClaims(FencedDataSource database, boolean asStarter)
      throws Exception {
    if (asStarter && reservation == null) {
      reservation = database.reserveClaimConnections();
    } else if (!asStarter && reservation != null) {
      reservation.close();
      reservation = null;
    }
  }

  private static void hold(Locks locks, int key, Duration wait, BusyClients.Work body)
      throws Exception {
    try {
      var _ =
          locks.call(
              key,
              wait,
              _ -> {
                body.once();
                return key;
              });
    } catch (LockTimeoutException e) {
      throw new TimeoutException(e.getMessage());
    }
  }
}
