package dev.incumbent.lab.harness;

import dev.incumbent.election.internal.LockNames;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.BitSet;
import java.util.zip.CRC32;
import javax.sql.DataSource;

/**
 * The keys and the body of a Spring request in {@code bench locks}: a {@code @Transactional} method
 * with a wide {@code @ClusterLock}. {@code SpringRequestTest} compares it with the starter.
 */
public final class LockRequests {
  /** A key's group is the key divided by this. All groups but 0 are wide. */
  public static final int GROUP_KEYS = 1_000_000;

  private final BitSet usedStripes = new BitSet();
  private int key = GROUP_KEYS;

  /** Returns a key whose election does not exist yet (K-3). Thread-safe. */
  public synchronized int newKey() {
    while (true) {
      if (++key % GROUP_KEYS == 0) {
        usedStripes.clear();
      }
      CRC32 hash = new CRC32();
      hash.update(Integer.toString(key).getBytes(StandardCharsets.UTF_8));
      int stripe = (int) (hash.getValue() % LockNames.WIDE_STRIPES);
      if (!usedStripes.get(stripe)) {
        usedStripes.set(stripe);
        return key;
      }
    }
  }

  /** Increments a counter in a transaction. */
  public static void increment(DataSource database, int row) throws SQLException {
    try (Connection connection = database.getConnection()) {
      connection.setAutoCommit(false);
      try (PreparedStatement update =
          connection.prepareStatement("UPDATE counter SET n = n + 1 WHERE id = ?")) {
        update.setInt(1, row);
        update.executeUpdate();
      }
      connection.commit();
      connection.setAutoCommit(true);
    }
  }
}
