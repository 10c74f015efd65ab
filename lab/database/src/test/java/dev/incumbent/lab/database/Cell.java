package dev.incumbent.lab.database;

import com.p6spy.engine.spy.P6DataSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import javax.sql.DataSource;
import org.springframework.boot.jdbc.DatabaseDriver;

/** One stack of the compatibility matrix. */
record Cell(Pool pool, Wrapper wrapper, Driver driver, boolean tls) {
  enum Wrapper {
    PLAIN("no wrapper", "", ""),
    P6SPY_DRIVER("P6Spy's driver", "p6spy:", ""),
    P6SPY_DATA_SOURCE("`P6DataSource`", "", ""),
    /** An empty list turns off the default plugins too, so the wrapper contacts only the server. */
    AWS(
        "AWS wrapper",
        "aws-wrapper:",
        "&wrapperPlugins=&enableTelemetry=false&resetSessionStateOnClose=false");

    final String title;
    private final String prefix;
    private final String parameters;

    Wrapper(String title, String prefix, String parameters) {
      this.title = title;
      this.prefix = prefix;
      this.parameters = parameters;
    }
  }

  /** Each driver runs against its own server. */
  enum Driver {
    /** A busy machine can miss the default 5 s for the first answer. */
    POSTGRESQL(
        "PostgreSQL",
        "sslmode=require&sslResponseTimeout=30000&connectTimeout=30",
        "sslmode=disable"),
    MYSQL("MySQL", "sslMode=REQUIRED", "sslMode=DISABLED&allowPublicKeyRetrieval=true"),
    MARIADB("MariaDB", "sslMode=trust", "sslMode=disable");

    final String title;
    private final String withTls;
    private final String withoutTls;

    Driver(String title, String withTls, String withoutTls) {
      this.title = title;
      this.withTls = withTls;
      this.withoutTls = withoutTls;
    }
  }

  static final String USER = "shop1";

  /**
   * Each pool with each wrapper. The driver and TLS rotate, so that every pair of values occurs.
   */
  static List<Cell> all() {
    List<Cell> cells = new ArrayList<>();
    Driver[] drivers = Driver.values();
    for (Pool pool : Pool.values()) {
      for (Wrapper wrapper : Wrapper.values()) {
        Driver driver = drivers[(pool.ordinal() + wrapper.ordinal()) % drivers.length];
        boolean tls = (pool.ordinal() / drivers.length + wrapper.ordinal()) % 2 == 1;
        cells.add(new Cell(pool, wrapper, driver, tls));
      }
    }
    return cells;
  }

  static Cell named(String name) {
    return all().stream().filter(it -> it.name().equals(name)).findAny().orElseThrow();
  }

  /** Also the name of the cell's schema. */
  String name() {
    return (pool + "_" + wrapper + "_" + driver + (tls ? "_tls" : "")).toLowerCase(Locale.ROOT);
  }

  String url(int port) {
    return "jdbc:%s%s://127.0.0.1:%d/%s%s&user=%s&password=%s%s"
        .formatted(
            wrapper.prefix,
            driver.name().toLowerCase(Locale.ROOT),
            port,
            driver == Driver.POSTGRESQL
                ? "postgres?currentSchema=" + Postgres.TEMPORARY + name() + "&"
                : name() + "?",
            tls ? driver.withTls : driver.withoutTls,
            USER,
            Database.PASSWORD,
            wrapper.parameters);
  }

  DataSource wrap(DataSource source) {
    return wrapper == Wrapper.P6SPY_DATA_SOURCE ? new P6DataSource(source) : source;
  }

  String driverClass() {
    return switch (wrapper) {
      case P6SPY_DRIVER -> "com.p6spy.engine.spy.P6SpyDriver";
      case AWS -> "software.amazon.jdbc.Driver";
      default -> DatabaseDriver.fromJdbcUrl(url(0)).getDriverClassName();
    };
  }
}
