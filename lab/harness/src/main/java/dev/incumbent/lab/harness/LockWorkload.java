package dev.incumbent.lab.harness;

import java.lang.management.ManagementFactory;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicLongArray;
import javax.sql.DataSource;

/**
 * The work of a process of {@code bench locks}: threads that each lock random keys in a loop.
 *
 * <p>A command is {@code update|empty THREADS KEYS MILLIS}. Its answer is {@code did ACQUISITIONS
 * NANOS CPU_NANOS THREAD_STARTS DATABASE_REQUESTS}.
 */
public final class LockWorkload {
  public static final int MAX_KEYS = 1_000;

  /** Long enough that no acquisition times out. */
  public static final Duration WAIT = Duration.ofMinutes(1);

  public static final String TABLE =
      "CREATE TABLE counter (id int PRIMARY KEY, n bigint NOT NULL) WITH (fillfactor = 50);"
          + " INSERT INTO counter SELECT id, 0 FROM generate_series(0, %d) id"
              .formatted(MAX_KEYS - 1);

  /** A compared lock. */
  public interface KeyLock {
    /**
     * Runs the body while it holds the key.
     *
     * @param updates whether the body writes to the database
     */
    void hold(int key, boolean updates, BusyClients.Work body) throws Exception;
  }

  private final DataSource database;
  private final KeyLock lock;
  private final AtomicLongArray counters = new AtomicLongArray(MAX_KEYS);

  public LockWorkload(DataSource database, KeyLock lock) {
    this.database = database;
    this.lock = lock;
  }

  /** Executes the commands from stdin. */
  public void serve() throws Exception {
    StdinCommands.read(command -> System.out.println(run(command)));
  }

  private String run(String[] command) {
    boolean updates = command[0].equals("update");
    int threads = Integer.parseInt(command[1]);
    int keys = Integer.parseInt(command[2]);
    long cpuNanos = cpuNanos();
    long starts = threadStarts() + threads;
    long requests = CountingSockets.requests();
    String did =
        BusyClients.run(threads, Long.parseLong(command[3]), it -> () -> once(updates, keys));
    return "%s %d %d %d"
        .formatted(
            did,
            cpuNanos() - cpuNanos,
            threadStarts() - starts,
            CountingSockets.requests() - requests);
  }

  private void once(boolean updates, int keys) throws Exception {
    int key = ThreadLocalRandom.current().nextInt(keys);
    lock.hold(key, updates, updates ? () -> increment(key) : () -> {});
  }

  /** Two simultaneous holders would write the same value, which the driver notices. */
  private void increment(int key) throws SQLException {
    long next = counters.get(key) + 1;
    try (Connection connection = database.getConnection();
        PreparedStatement update =
            connection.prepareStatement("UPDATE counter SET n = ? WHERE id = ?")) {
      update.setLong(1, next);
      update.setInt(2, key);
      update.executeUpdate();
    }
    counters.set(key, next);
  }

  private static long cpuNanos() {
    return ProcessHandle.current().info().totalCpuDuration().orElseThrow().toNanos();
  }

  private static long threadStarts() {
    return ManagementFactory.getThreadMXBean().getTotalStartedThreadCount();
  }
}
