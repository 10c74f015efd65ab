package dev.incumbent.lab.database;

import com.zaxxer.hikari.HikariDataSource;
import io.agroal.api.AgroalDataSource;
import io.agroal.api.configuration.AgroalConnectionPoolConfiguration.ConnectionValidator;
import io.agroal.api.configuration.supplier.AgroalDataSourceConfigurationSupplier;
import io.agroal.api.exceptionsorter.MySQLExceptionSorter;
import io.agroal.api.exceptionsorter.PostgreSQLExceptionSorter;
import java.sql.SQLException;
import java.time.Duration;
import javax.sql.DataSource;
import org.apache.commons.dbcp2.BasicDataSource;
import org.apache.tomcat.jdbc.pool.DataSourceProxy;
import org.springframework.boot.jdbc.DatabaseDriver;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/**
 * The pools of the matrix. They validate connections as Spring Boot or Quarkus makes them, and wait
 * for one at least as long as HikariCP.
 */
enum Pool {
  HIKARI("HikariCP", ""),
  AGROAL_2("Agroal 2", "`defaultValidatorWithTimeout`"),
  AGROAL_3("Agroal 3", "`defaultValidatorWithTimeout`"),
  DBCP("DBCP 2", "`validationQueryTimeout`, and no `validationQuery`"),
  TOMCAT("Tomcat", "`validationQueryTimeout`, and no `validationQuery`"),
  NONE("no pool", "");

  static final int SIZE = 10;

  private static final int VALIDATION_SECONDS = 3;

  final String title;

  /** The settings without which the pool fails the contract, in the manual's words; or empty. */
  final String remedy;

  Pool(String title, String remedy) {
    this.title = title;
    this.remedy = remedy;
  }

  DataSource open(String url, String driverClass, boolean withRemedy) throws SQLException {
    return switch (this) {
      case HIKARI -> hikari(url);
      case AGROAL_2, AGROAL_3 -> agroal(url, driverClass, withRemedy);
      case DBCP -> dbcp(url, withRemedy);
      case TOMCAT -> tomcat(url, driverClass, withRemedy);
      case NONE -> new DriverManagerDataSource(url);
    };
  }

  static void close(DataSource pool) throws Exception {
    if (pool instanceof AutoCloseable closeable) {
      closeable.close();
    } else if (pool instanceof DataSourceProxy tomcat) {
      tomcat.close(true);
    }
  }

  private static DataSource hikari(String url) {
    HikariDataSource pool = new HikariDataSource();
    pool.setJdbcUrl(url);
    pool.setMaximumPoolSize(SIZE);
    return pool;
  }

  private DataSource agroal(String url, String driverClass, boolean withRemedy)
      throws SQLException {
    String jar =
        AgroalDataSource.class.getProtectionDomain().getCodeSource().getLocation().getPath();
    if (!jar.contains(this == AGROAL_2 ? "agroal-api-2." : "agroal-api-3.")) {
      throw new IllegalStateException(title + " is not on the class path, but " + jar);
    }
    var settings = new AgroalDataSourceConfigurationSupplier();
    settings
        .connectionPoolConfiguration()
        .maxSize(SIZE)
        .acquisitionTimeout(Duration.ofSeconds(30))
        .validationTimeout(Duration.ofMinutes(2))
        .connectionValidator(
            withRemedy
                ? ConnectionValidator.defaultValidatorWithTimeout(VALIDATION_SECONDS)
                : ConnectionValidator.defaultValidator())
        .exceptionSorter(
            url.contains("postgresql:")
                ? new PostgreSQLExceptionSorter()
                : new MySQLExceptionSorter())
        .connectionFactoryConfiguration()
        .jdbcUrl(url)
        .connectionProviderClassName(driverClass);
    return AgroalDataSource.from(settings);
  }

  private static DataSource dbcp(String url, boolean withRemedy) {
    BasicDataSource pool = new BasicDataSource();
    pool.setUrl(url);
    pool.setMaxTotal(SIZE);
    pool.setMaxIdle(SIZE);
    if (withRemedy) {
      pool.setValidationQueryTimeout(Duration.ofSeconds(VALIDATION_SECONDS));
    }
    return pool;
  }

  private static DataSource tomcat(String url, String driverClass, boolean withRemedy) {
    var pool = new org.apache.tomcat.jdbc.pool.DataSource();
    pool.setUrl(url);
    pool.setDriverClassName(driverClass);
    pool.setMaxActive(SIZE);
    pool.setMaxIdle(SIZE);
    pool.setTestOnBorrow(true);
    if (withRemedy) {
      pool.setValidationQueryTimeout(VALIDATION_SECONDS);
    } else {
      pool.setValidationQuery(
          DatabaseDriver.fromJdbcUrl(url.replaceFirst("p6spy:|aws-wrapper:", ""))
              .getValidationQuery());
    }
    return pool;
  }
}
