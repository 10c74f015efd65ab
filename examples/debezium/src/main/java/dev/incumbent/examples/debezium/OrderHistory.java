package dev.incumbent.examples.debezium;

import com.zaxxer.hikari.HikariDataSource;
import dev.incumbent.Incumbent;
import dev.incumbent.LeadOptions;
import dev.incumbent.election.HealthConfig;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.spi.ClientConfig;
import io.debezium.engine.ChangeEvent;
import java.io.IOException;
import java.io.Reader;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import javax.sql.DataSource;

/**
 * Appends every change of {@code orders} to {@code order_history}, on one replica at a time.
 *
 * <p>To try it, you need PostgreSQL 14 or later with {@code wal_level = logical}. Run {@code
 * setup.sql} as a superuser, start two replicas as the user {@code shop} (see {@code
 * examples/README.md}), and insert into {@code orders}. Put Debezium's {@code database.password} in
 * a file {@code debezium.properties}, in the replicas' working directory.
 */
public final class OrderHistory {
  private OrderHistory() {}

  public static void main(String[] args) throws Exception {
    String url = System.getenv("DATABASE_URL");
    if (url == null || !url.startsWith("jdbc:postgresql://")) {
      System.err.println("Set DATABASE_URL, as in jdbc:postgresql://localhost/shop?user=shop");
      System.exit(2);
    }
    HikariDataSource pool = new HikariDataSource();
    pool.setJdbcUrl(url);
    FencedDataSource database = FencedDataSource.of(pool);
    database.create();
    LeaderEngine engine = new LeaderEngine(database, settings(url), OrderHistory::store);

    Incumbent incumbent =
        Incumbent.connect(pool, ClientConfig.ofThisProcess().withTtl(Duration.ofSeconds(10)));
    Runtime.getRuntime().addShutdownHook(new Thread(incumbent::close));
    HealthConfig health = HealthConfig.of(engine::checkProgress).thresholds(3, 1);
    LeadOptions options =
        LeadOptions.defaults()
            .fencedBy(database.fence())
            .campaign(it -> it.health(health).drainBound(Duration.ofSeconds(20)));
    incumbent.lead("order-history", options, engine);
    Thread.currentThread().join();
  }

  private static void store(DataSource bound, List<ChangeEvent<String, String>> changes)
      throws SQLException {
    try (Connection connection = bound.getConnection();
        PreparedStatement insert =
            connection.prepareStatement("INSERT INTO order_history (change) VALUES (?::jsonb)")) {
      connection.setAutoCommit(false);
      for (ChangeEvent<String, String> change : changes) {
        insert.setString(1, change.value());
        insert.addBatch();
      }
      insert.executeBatch();
      connection.commit();
    }
  }

  /** The file {@code debezium.properties} can override these, and add a password. */
  private static Properties settings(String url) throws IOException {
    URI server = URI.create(url.substring("jdbc:".length()).split("\\?")[0]);
    Properties settings = new Properties();
    settings.setProperty("name", "order-history");
    settings.setProperty("connector.class", "io.debezium.connector.postgresql.PostgresConnector");
    settings.setProperty("database.hostname", server.getHost());
    settings.setProperty("database.port", server.getPort() < 0 ? "5432" : "" + server.getPort());
    settings.setProperty("database.dbname", server.getPath().substring(1));
    settings.setProperty("database.user", "debezium");
    settings.setProperty("plugin.name", "pgoutput");
    settings.setProperty("slot.name", "order_history");
    settings.setProperty("publication.name", "order_history");
    settings.setProperty("publication.autocreate.mode", "disabled");
    settings.setProperty("table.include.list", "public.orders");
    settings.setProperty("topic.prefix", "shop");
    settings.setProperty("tombstones.on.delete", "false");
    settings.setProperty("converter.schemas.enable", "false");
    Path file = Path.of("debezium.properties");
    if (Files.exists(file)) {
      try (Reader reader = Files.newBufferedReader(file)) {
        settings.load(reader);
      }
    }
    return settings;
  }
}
