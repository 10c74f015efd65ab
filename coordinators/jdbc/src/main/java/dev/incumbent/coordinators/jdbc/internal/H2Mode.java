package dev.incumbent.coordinators.jdbc.internal;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.SQLFeatureNotSupportedException;
import java.sql.Statement;

/** Rejects H2's Oracle mode, because all of Incumbent's tables hold empty strings. */
public final class H2Mode {
  private H2Mode() {}

  public static void requireSupported(Connection connection) throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet rows = statement.executeQuery("SELECT 1 WHERE '' IS NULL")) {
      if (rows.next()) {
        throw new SQLFeatureNotSupportedException(
            "H2's Oracle mode is not supported, because it stores an empty string as NULL. Remove MODE=Oracle from the database's URL.");
      }
    }
  }
}
