package dev.incumbent.lab.peers;

import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/**
 * When the leaders of one election wrote to the ledger.
 *
 * @param millis since the epoch, in ascending order
 */
record WriteTimes(List<Long> millis) {
  static WriteTimes read(String url, String election) throws SQLException {
    String query =
        "SELECT (extract(epoch FROM written) * 1000)::bigint FROM ledger WHERE election = ? ORDER BY 1";
    try (Connection connection = DriverManager.getConnection(url);
        PreparedStatement statement = connection.prepareStatement(query)) {
      statement.setString(1, election);
      List<Long> millis = new ArrayList<>();
      try (ResultSet rows = statement.executeQuery()) {
        while (rows.next()) {
          millis.add(rows.getLong(1));
        }
      }
      return new WriteTimes(millis);
    }
  }

  /** The longest part of the interval that has no write. */
  long longestGapMillis(long fromMillis, long untilMillis) {
    long longest = 0;
    long last = fromMillis;
    for (long written : millis) {
      if (written > fromMillis && written < untilMillis) {
        longest = Math.max(longest, written - last);
        last = written;
      }
    }
    return Math.max(longest, untilMillis - last);
  }

  boolean hasWriteAfter(long afterMillis) {
    return !millis.isEmpty() && millis.getLast() > afterMillis;
  }
}
