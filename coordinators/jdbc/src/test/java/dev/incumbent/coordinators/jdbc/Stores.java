package dev.incumbent.coordinators.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.codec.Bytes;
import dev.incumbent.election.ElectionName;
import dev.incumbent.error.UnavailableException;
import dev.incumbent.store.StoreCapabilities;
import dev.incumbent.store.StoredRecord;
import java.net.URI;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Stores, and what tests do to a database behind their backs. */
final class Stores {
  /** Patient: the machine may be busy. */
  static final StoreTimeouts PATIENT = new StoreTimeouts(Duration.ofSeconds(5));

  private Stores() {}

  static JdbcLeaseStore open(String url) {
    return open(url, PATIENT);
  }

  static JdbcLeaseStore open(String url, StoreTimeouts timeouts) {
    JdbcAddress address = JdbcAddress.of(URI.create(url), Map.of());
    return new JdbcLeaseStore(address, timeouts, address.dialect().capabilities());
  }

  /** One that promises no notifications, as befits a store behind a pooler. */
  static JdbcLeaseStore polled(String url, StoreTimeouts timeouts) {
    return new JdbcLeaseStore(
        JdbcAddress.of(URI.create(url), Map.of()),
        timeouts,
        new StoreCapabilities(false, Duration.ofSeconds(1), Duration.ofSeconds(1)));
  }

  /** One that looks only once an hour, unless it is told. */
  static JdbcLeaseStore polledHourly(String url) {
    JdbcAddress address = JdbcAddress.of(URI.create(url), Map.of());
    StoreCapabilities hourly =
        new StoreCapabilities(true, Duration.ofHours(1), Duration.ofSeconds(1));
    return new JdbcLeaseStore(address, PATIENT, hourly);
  }

  /**
   * Leaves a store with short timeouts a connection for its next call. On a busy machine it takes
   * longer to make one than such a call may: that call fails, and the connection is kept.
   */
  static void connect(JdbcLeaseStore store) {
    try {
      List<ElectionName> _ = store.list("", "", 1);
    } catch (UnavailableException e) {
      assertThat(e).hasStackTraceContaining("obtaining a connection took");
    }
  }

  static StoredRecord record(long version, String body) {
    return new StoredRecord(version, version * 10, "holder " + version, Bytes.utf8(body));
  }

  static void execute(String url, String... statements) throws SQLException {
    try (Connection connection = DriverManager.getConnection(url);
        Statement statement = connection.createStatement()) {
      for (String sql : statements) {
        statement.execute(sql);
      }
    }
  }

  /** Deletes an election's row behind everybody's back. */
  static void delete(String url, ElectionName election) throws SQLException {
    String name = election.value().replace("'", "''");
    execute(url, "DELETE FROM incumbent_election WHERE election = '" + name + "'");
  }

  /** The rows' columns, each row in one string. */
  static List<String> query(String url, String sql) throws SQLException {
    try (Connection connection = DriverManager.getConnection(url);
        Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery(sql)) {
      return rows(rows);
    }
  }

  static List<String> rows(ResultSet rows) throws SQLException {
    List<String> found = new ArrayList<>();
    while (rows.next()) {
      StringBuilder row = new StringBuilder();
      for (int i = 1; i <= rows.getMetaData().getColumnCount(); i++) {
        row.append(i == 1 ? "" : " | ").append(rows.getString(i));
      }
      found.add(row.toString());
    }
    return found;
  }
}
