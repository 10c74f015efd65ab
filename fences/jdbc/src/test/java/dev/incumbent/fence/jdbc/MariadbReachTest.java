package dev.incumbent.fence.jdbc;

import java.sql.SQLException;
import java.util.List;
import org.junit.jupiter.api.Tag;

@Tag("ci")
@Tag("mariadb")
final class MariadbReachTest extends ReachContract {
  @Override
  Database database() {
    return MysqlDatabase.mariadb();
  }

  @Override
  void createTable() throws SQLException {
    database()
        .run(
            "CREATE TABLE reach (id INT PRIMARY KEY, n INT, lob BLOB, list BLOB)",
            "INSERT INTO reach VALUES (1, 0, 'text', 'text')",
            "CREATE PROCEDURE reach_update() " + JdbcRoute.UPDATE,
            "CREATE PROCEDURE reach_rows() SELECT * FROM reach");
    for (String column : List.of("lob", "list", "cur")) {
      database().run("CREATE FUNCTION reach_" + column + "() RETURNS BLOB NO SQL RETURN 'text'");
    }
  }

  @Override
  String content() {
    return "HEX(lob)";
  }

  @Override
  List<String> ownRoutes() {
    return List.of();
  }
}
