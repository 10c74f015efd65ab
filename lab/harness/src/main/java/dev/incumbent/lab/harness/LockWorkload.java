package dev.incumbent.lab.harness;

import java.lang.management.ManagementFactory;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLongArray;
import javax.management.JMException;
import javax.sql.DataSource;

/**
 * The work of a process of {@code bench locks}: threads that each lock random keys in a loop.
 *
 * <p>A command is {@code BODY THREADS KEYS MILLIS LATENCY_NANOS WAITERS}, where the body is {@code
 * empty}, {@code update}, or for one thread {@code used-key} or {@code new-key} ({@link
 * LockRequests}). Its answer is {@code did ACQUISITIONS NANOS CPU_NANOS THREAD_STARTS
 * DATABASE_REQUESTS ALLOCATED_BYTES TIMEOUTS}. The waiters are further threads that keep timing out
 * on one other key. A second process holds that key between its commands {@code hold} and {@code
 * release}. {@link LockArrivals} has the other commands.
 */
public final class LockWorkload {
  public static final int MAX_KEYS = 1_000;

  /** Long enough that no acquisition times out. */
  public static final Duration WAIT = Duration.ofMinutes(1);

  private static final Duration SHORT_WAIT = Duration.ofMillis(10);
  private static final int HELD_KEY = MAX_KEYS;

  public static final String TABLE =
      "CREATE TABLE counter (id int PRIMARY KEY, n bigint NOT NULL) WITH (fillfactor = 50);"
          + " INSERT INTO counter SELECT id, 0 FROM generate_series(0, %d) id"
              .formatted(MAX_KEYS - 1);

  private final DataSource database;
  private final KeyLock lock;
  private final AtomicLongArray counters = new AtomicLongArray(MAX_KEYS);
  private final Semaphore release = new Semaphore(0);
  private final LockRequests requests = new LockRequests();

  /** They take turns, so a key's record has left the client's cache when it returns. */
  private final ArrayDeque<Integer> usedKeys = new ArrayDeque<>();

  public LockWorkload(DataSource database, KeyLock lock) {
    this.database = database;
    this.lock = lock;
  }

  /** Executes the commands from stdin. */
  public void serve() throws Exception {
    LockArrivals arrivals = new LockArrivals(database, lock, requests, MAX_KEYS);
    StdinCommands.read(command -> {
      switch (command[0]) {
        case "hold" -> new Thread(this::holdUntilReleased).start();
        case "release" -> release.release();
        case "use-keys" -> System.out.println(useKeys());
        case "saturate" ->
            System.out.println(
                arrivals.saturate(
                    Integer.parseInt(command[1]),
                    Long.parseLong(command[2]),
                    Long.parseLong(command[3])));
        case "overload" -> System.out.println(arrivals.overload(Long.parseLong(command[1])));
        case "stall" -> System.out.println(arrivals.stall());
        default -> System.out.println(run(command));
      }
    });
  }

  private void holdUntilReleased() {
    try {
      lock.hold(
          HELD_KEY,
          true,
          WAIT,
          () -> {
            System.out.println("did hold");
            release.acquire();
          });
      System.out.println("did release");
    } catch (Exception e) {
      throw new IllegalStateException("the key could not be held", e);
    }
  }

  private String run(String[] command) {
    int threads = Integer.parseInt(command[1]);
    int keys = Integer.parseInt(command[2]);
    long millis = Long.parseLong(command[3]);
    CountingSockets.delay(Long.parseLong(command[4]));
    int waiters = Integer.parseInt(command[5]);
    long bytes = allocatedBytes();
    long cpuNanos = cpuNanos();
    long starts = threadStarts() + threads + waiters + 1;
    long trips = CountingSockets.requests();
    CompletableFuture<String> timedOut =
        CompletableFuture.supplyAsync(
            () -> BusyClients.run(waiters, millis, _ -> this::timeOut),
            it -> new Thread(it).start());
    String did = BusyClients.run(threads, millis, _ -> () -> once(command[0], keys));
    String timeouts = timedOut.join().split(" ", -1)[1];
    return "%s %d %d %d %d %s"
        .formatted(
            did,
            cpuNanos() - cpuNanos,
            threadStarts() - starts,
            CountingSockets.requests() - trips,
            allocatedBytes() - bytes,
            timeouts);
  }

  private void timeOut() throws Exception {
    try {
      lock.hold(HELD_KEY, true, SHORT_WAIT, () -> {});
    } catch (TimeoutException _) {
      return;
    }
    throw new IllegalStateException("acquired a key that another process holds");
  }

  /** Adds only a few keys, so that a slow machine answers in time. Returns the total. */
  private String useKeys() throws Exception {
    for (int i = 0; i < MAX_KEYS / 20; i++) {
      usedKeys.add(requests.newKey());
      lock.hold(usedKeys.getLast(), true, WAIT, () -> {});
    }
    return "did " + usedKeys.size();
  }

  private void once(String body, int keys) throws Exception {
    int key = ThreadLocalRandom.current().nextInt(keys);
    switch (body) {
      case "empty" -> lock.hold(key, false, WAIT, () -> {});
      case "update" -> lock.hold(key, true, WAIT, () -> increment(key));
      case "new-key" -> request(requests.newKey());
      case "used-key" -> {
        usedKeys.add(usedKeys.remove());
        request(usedKeys.getLast());
      }
      default -> throw new IllegalArgumentException("unknown body: " + body);
    }
  }

  private void request(int key) throws Exception {
    int row = key % MAX_KEYS;
    lock.hold(key, true, WAIT, () -> LockRequests.increment(database, row));
    counters.incrementAndGet(row);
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

  /** Includes the threads that have ended. */
  private static long allocatedBytes() {
    try {
      return (Long)
          ManagementFactory.getPlatformMBeanServer()
              .getAttribute(
                  ManagementFactory.getThreadMXBean().getObjectName(), "TotalThreadAllocatedBytes");
    } catch (JMException e) {
      throw new IllegalStateException(
          "This JVM does not count allocated bytes. Use its latest update", e);
    }
  }

  private static long threadStarts() {
    return ManagementFactory.getThreadMXBean().getTotalStartedThreadCount();
  }
}
