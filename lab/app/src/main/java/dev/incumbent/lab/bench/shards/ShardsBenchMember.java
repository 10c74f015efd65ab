package dev.incumbent.lab.bench.shards;

import com.zaxxer.hikari.HikariDataSource;
import dev.incumbent.Incumbent;
import dev.incumbent.LeadOptions;
import dev.incumbent.election.StopSignal;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.lab.bench.database.BenchSchema;
import dev.incumbent.shards.ShardStatus;
import dev.incumbent.shards.Shards;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.threads.internal.Daemon;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;

/**
 * A member process of {@link ShardsBenchmark}. Takes the shard count, the TTL and, for a database,
 * a schema and whether to use fast failover. Reads the coordinator's URI and then commands from
 * stdin, starting with {@code join}, and exits when that closes.
 */
public final class ShardsBenchMember {
  static final int FENCE_POOL = 4;

  /** Leaderships that ended although the member had not released them. */
  private static final AtomicLong LOST = new AtomicLong();

  private ShardsBenchMember() {}

  public static void main(String[] args) throws Exception {
    BufferedReader input =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    String uri = Objects.requireNonNull(input.readLine(), "URI");
    boolean inDatabase = args.length > 2;
    ClientConfig config = ClientConfig.ofThisProcess().withTtl(Duration.parse(args[1]));
    Incumbent incumbent =
        Incumbent.connect(
            inDatabase ? new BenchSchema(uri, args[2]).coordinatorUrl() : uri, config);
    Shards.Builder builder = Shards.of(incumbent, "bench").count(Integer.parseInt(args[0]));
    if (inDatabase) {
      LeadOptions fenced = LeadOptions.defaults().fencedBy(fenced(uri, args[2]).fence());
      builder.options(Boolean.parseBoolean(args[3]) ? fenced.fastFailover() : fenced);
    }
    System.out.println("status 0 0 0 0");
    if (input.readLine() == null) {
      return;
    }
    Shards shards =
        builder.startAsync(
            shard -> shard.stopSignal().asStage().thenAccept(ShardsBenchMember::stopped));
    Daemon.thread("status", () -> printStatus(shards)).start();
    for (String command = input.readLine(); command != null; command = input.readLine()) {
      switch (command) {
        case "join" -> shards.join();
        case "drain" -> shards.drain().toCompletableFuture().join();
        default -> printCost();
      }
    }
  }

  private static void stopped(StopSignal.Cause cause) {
    if (cause == StopSignal.Cause.LOST || cause == StopSignal.Cause.WITHDRAWN) {
      LOST.incrementAndGet();
    }
  }

  private static FencedDataSource fenced(String url, String schema) throws SQLException {
    HikariDataSource pool = new HikariDataSource();
    pool.setDataSource(BenchSchema.database(url));
    pool.setMaximumPoolSize(FENCE_POOL);
    FencedDataSource fenced = FencedDataSource.builder(pool).schema(schema).build();
    fenced.create();
    return fenced;
  }

  private static void printStatus(Shards shards) {
    String printed = "";
    while (true) {
      ShardStatus status = shards.status();
      String line =
          "status "
              + status.members()
              + " "
              + status.owned()
              + " "
              + status.unowned()
              + " "
              + LOST.get();
      if (!line.equals(printed)) {
        System.out.println(line);
        printed = line;
      }
      LockSupport.parkNanos(20_000_000);
    }
  }

  private static void printCost() {
    ManagementFactory.getMemoryMXBean().gc();
    long heapBytes = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    System.out.println(
        "cost " + ManagementFactory.getThreadMXBean().getThreadCount() + " " + heapBytes);
  }
}
