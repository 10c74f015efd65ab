package dev.incumbent.fence.jdbc;

import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.Tag;

@Tag("ci")
@Tag("postgresql")
final class PostgresReachTest extends ReachContract {
  @Override
  Database database() {
    return PostgresDatabase.require();
  }

  @Override
  void createTable() throws SQLException {
    database()
        .run(
            """
            CREATE TABLE reach (id INT PRIMARY KEY, n INT, lob OID, list INT[]);
            INSERT INTO reach VALUES (1, 0, lo_create(0), '{1}');
            CREATE FUNCTION reach_update() RETURNS void LANGUAGE sql AS 'UPDATE reach SET n = n + 1';
            CREATE FUNCTION reach_lob() RETURNS OID LANGUAGE sql AS 'SELECT lob FROM reach';
            CREATE FUNCTION reach_list() RETURNS INT[] LANGUAGE sql AS 'SELECT list FROM reach';
            CREATE FUNCTION reach_cur() RETURNS refcursor LANGUAGE plpgsql
              AS 'DECLARE c refcursor; BEGIN OPEN c FOR SELECT 1; RETURN c; END'
            """);
  }

  @Override
  String content() {
    return "lo_get(lob)";
  }

  @Override
  List<String> ownRoutes() {
    return List.of(
        "Array.getResultSet",
        "Blob.setBinaryStream",
        "CallableStatement.getArray",
        "CallableStatement.getObject",
        "Connection.createArrayOf",
        "DatabaseMetaData.getTables",
        "ResultSet.getArray",
        "ResultSet.getBlob",
        "ResultSet.getClob",
        "ResultSet.getObject");
  }
}
