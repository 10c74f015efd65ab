package dev.incumbent.examples.debezium;

import java.nio.ByteBuffer;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import javax.sql.DataSource;
import org.apache.kafka.connect.errors.ConnectException;
import org.apache.kafka.connect.runtime.WorkerConfig;
import org.apache.kafka.connect.storage.MemoryOffsetBackingStore;

/**
 * Keeps an engine's offsets in {@code engine_offset}, so that only the leader can move them.
 *
 * <p>Debezium's own offset stores bypass the fence, so a former leader could overwrite its
 * successor's position. {@code FencedOffsets} writes them to the table {@code engine_offset}
 * through the bound data source, after the sink has committed. Use one such table per engine.
 */
public final class FencedOffsets extends MemoryOffsetBackingStore {
  private static final String ID = "offset.storage.fenced.id";
  private static final Map<String, Registration> REGISTERED = new ConcurrentHashMap<>();

  private Registration registration;

  /** Debezium creates the store by class name, so it finds its data source by an id. */
  static final class Registration implements AutoCloseable {
    private final String id = UUID.randomUUID().toString();
    private final DataSource bound;
    private volatile long savedNanos = System.nanoTime();

    Registration(DataSource bound) {
      this.bound = bound;
      REGISTERED.put(id, this);
    }

    Map<String, String> settings() {
      return Map.of("offset.storage", FencedOffsets.class.getName(), ID, id);
    }

    /** The time since offsets were last saved, or else since the registration. */
    Duration age() {
      return Duration.ofNanos(System.nanoTime() - savedNanos);
    }

    @Override
    public void close() {
      REGISTERED.remove(id);
    }
  }

  @Override
  public void configure(WorkerConfig config) {
    load(config.originals());
  }

  void load(Map<String, ?> settings) {
    registration = REGISTERED.get(settings.get(ID));
    try (Connection connection = registration.bound.getConnection();
        Statement sql = connection.createStatement();
        ResultSet rows = sql.executeQuery("SELECT source, position FROM engine_offset")) {
      while (rows.next()) {
        byte[] position = rows.getBytes(2);
        data.put(
            ByteBuffer.wrap(rows.getBytes(1)), position == null ? null : ByteBuffer.wrap(position));
      }
    } catch (SQLException e) {
      throw new ConnectException("The offsets could not be read", e);
    }
  }

  @Override
  protected void save() {
    try (Connection connection = registration.bound.getConnection()) {
      for (Map.Entry<ByteBuffer, ByteBuffer> offset : data.entrySet()) {
        if (!write(connection, "UPDATE engine_offset SET position = ? WHERE source = ?", offset)) {
          write(connection, "INSERT INTO engine_offset (position, source) VALUES (?, ?)", offset);
        }
      }
      registration.savedNanos = System.nanoTime();
    } catch (SQLException e) {
      throw new ConnectException("The offsets could not be saved", e);
    }
  }

  private static boolean write(
      Connection connection, String statement, Map.Entry<ByteBuffer, ByteBuffer> offset)
      throws SQLException {
    try (PreparedStatement sql = connection.prepareStatement(statement)) {
      sql.setBytes(1, offset.getValue() == null ? null : offset.getValue().array());
      sql.setBytes(2, offset.getKey().array());
      return sql.executeUpdate() > 0;
    }
  }

  /** Only Kafka Connect's REST API asks for these. */
  @Override
  public Set<Map<String, Object>> connectorPartitions(String connector) {
    return Set.of();
  }
}
