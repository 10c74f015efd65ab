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
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/** The pools of the matrix, with the settings that Spring Boot or Quarkus gives them. */
enum Pool {
  HIKARI("HikariCP"),
  AGROAL_2("Agroal 2"),
  AGROAL_3("Agroal 3"),
  DBCP("DBCP 2"),
  TOMCAT("Tomcat"),
  NONE("none");

  static final int SIZE = 10;

  final String title;

  Pool(String title) {
    this.title = title;
  }

  DataSource open(String url, String driverClass) throws SQLException {
    return switch (this) {
      case HIKARI -> hikari(url);
      case AGROAL_2, AGROAL_3 -> agroal(url, driverClass);
      case DBCP -> dbcp(url);
      case TOMCAT -> tomcat(url, driverClass);
      case NONE -> new DriverManagerDataSource(url);
    };
  }

  private static DataSource hikari(String url) {
    HikariDataSource pool = new HikariDataSource();
    pool.setJdbcUrl(url);
    pool.setMaximumPoolSize(SIZE);
    return pool;
  }

  private DataSource agroal(String url, String driverClass) throws SQLException {
    String jar =
        AgroalDataSource.class.getProtectionDomain().getCodeSource().getLocation().getPath();
    if (!jar.contains(this == AGROAL_2 ? "agroal-api-2." : "agroal-api-3.")) {
      throw new IllegalStateException(title + " is not on the class path, but " + jar);
    }
    var settings = new AgroalDataSourceConfigurationSupplier();
    settings
        .connectionPoolConfiguration()
        .maxSize(SIZE)
        .acquisitionTimeout(Duration.ofSeconds(5))
        .validationTimeout(Duration.ofMinutes(2))
        .connectionValidator(ConnectionValidator.defaultValidator())
        .exceptionSorter(
            url.contains("postgresql:")
                ? new PostgreSQLExceptionSorter()
                : new MySQLExceptionSorter())
        .connectionFactoryConfiguration()
        .jdbcUrl(url)
        .connectionProviderClassName(driverClass);
    return AgroalDataSource.from(settings);
  }

  private static DataSource dbcp(String url) {
    BasicDataSource pool = new BasicDataSource();
    pool.setUrl(url);
    pool.setMaxTotal(SIZE);
    return pool;
  }

  private static DataSource tomcat(String url, String driverClass) {
    var pool = new org.apache.tomcat.jdbc.pool.DataSource();
    pool.setUrl(url);
    pool.setDriverClassName(driverClass);
    pool.setMaxActive(SIZE);
    pool.setMaxIdle(SIZE);
    pool.setTestOnBorrow(true);
    pool.setValidationQuery(url.contains("postgresql:") ? "SELECT 1" : "/* ping */ SELECT 1");
    return pool;
  }
}
