package dev.incumbent.fence.jdbc;

import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.election.ElectionName;
import dev.incumbent.fence.jdbc.internal.drivers.UnnamedStatements;
import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.fencing.TokenSpace;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import javax.sql.DataSource;

/** A PostgreSQL schema with a fence table, for one test of protected tables. */
record ProtectedSchema(String name, String url) {
  static ProtectedSchema create() throws SQLException {
    PostgresDatabase server = PostgresDatabase.require();
    String name = "s" + UUID.randomUUID().toString().replace("-", "");
    server.run("CREATE SCHEMA " + name);
    ProtectedSchema schema =
        new ProtectedSchema(name, server.address().url() + "?currentSchema=" + name);
    FencedDataSource.builder(schema.dataSource()).schema(name).build().create();
    return schema;
  }

  DataSource dataSource() {
    return new Database.Address(url, "postgres", "postgres").dataSource();
  }

  Connection connect() throws SQLException {
    return dataSource().getConnection();
  }

  FencedDataSource fenced(DataSource application) {
    return FencedDataSource.builder(application).claimsThrough(dataSource()).build();
  }

  FencedWriter writer(String election, long token) {
    return Scene.writer(grant(election, token));
  }

  static Claim grant(String election, long token) {
    return new Claim(
        new TokenSpace("cluster-1", new ElectionName(election)),
        new FencingToken(token),
        Scene.grant(token),
        () -> Scene.PLENTY);
  }

  void claim(String election, long token) throws InterruptedException {
    fenced(dataSource()).fence().claim(grant(election, token));
  }

  <T> T lead(String election, long token, Callable<T> work) throws Exception {
    return CurrentLeadership.call(new TestLeadership(writer(election, token)), work);
  }

  /** The command with which a script presents the grant of this token. */
  String as(long token) {
    return "SET incumbent.grant_id = '" + Scene.grant(token) + "'";
  }

  String as(String scope, long token) {
    return as(token) + "; SET incumbent.scope = '" + scope + "'";
  }

  /** Runs statements in one session. */
  void run(String... statements) throws SQLException {
    boolean _ = run(dataSource(), statements);
  }

  static boolean run(DataSource source, String... statements) throws SQLException {
    try (Connection connection = source.getConnection()) {
      for (String sql : statements) {
        UnnamedStatements.execute(connection, sql);
      }
    }
    return true;
  }

  /** Returns the SQL state of the statement that failed, or an empty string. */
  String attempt(String... statements) {
    try {
      run(statements);
      return "";
    } catch (SQLException e) {
      return e.getSQLState().startsWith("IN") ? e.getSQLState() : e.toString();
    }
  }

  List<String> column(String query) throws SQLException {
    try (Connection connection = connect()) {
      return UnnamedStatements.column(connection, query);
    }
  }

  ProtectedTable find(String table) throws SQLException {
    try (Connection connection = connect()) {
      return ProtectedTable.find(connection, table).orElseThrow();
    }
  }
}
