package dev.incumbent.examples;

import dev.incumbent.Incumbent;
import dev.incumbent.LeadOptions;
import dev.incumbent.election.Leadership;
import dev.incumbent.fence.jdbc.FencedDataSource;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import javax.sql.DataSource;

/**
 * The example of {@code docs/guides/java.md}: publishes the rows of the table {@code outbox} at
 * least once, from one replica at a time.
 *
 * <p>No message is lost. A row is deleted only after it was published. If the broker fails, the
 * leader steps down, and the next one starts with that row. A message that always fails blocks
 * those behind it.
 *
 * <p>A message can arrive twice, so let consumers deduplicate by its id. A leader that wakes up
 * from a pause publishes one message late, and the fence then stops it.
 *
 * <p>Ids can commit out of order. The relay therefore deletes rows instead of remembering the last
 * id, which would skip the row of a slow transaction.
 *
 * <p>The table is {@code outbox (id BIGINT GENERATED ALWAYS AS IDENTITY PRIMARY KEY, payload TEXT
 * NOT NULL)}.
 */
public final class OutboxRelay implements AutoCloseable {
  public record Message(long id, String payload) {}

  public interface Broker {
    /** Returns when the broker has acknowledged the message. */
    void publish(Message message) throws Exception;
  }

  private final FencedDataSource database;
  private final Incumbent incumbent;

  public OutboxRelay(DataSource pool, Broker broker) throws SQLException {
    database = FencedDataSource.of(pool);
    database.create();
    incumbent = Incumbent.connect(pool);
    start(broker);
  }

  private void start(Broker broker) {
    LeadOptions fenced = LeadOptions.defaults().fencedBy(database.fence());
    incumbent.lead("outbox", fenced, leadership -> relay(leadership, broker));
  }

  private void relay(Leadership leadership, Broker broker) throws Exception {
    List<Message> batch;
    do {
      batch = oldest(); // SELECT id, payload FROM outbox ORDER BY id LIMIT 100
      for (Message message : batch) {
        broker.publish(message);
        delete(message); // throws in a replaced leader, which therefore publishes no more
      }
    } while (!leadership.stopSignal().await(Duration.ofSeconds(batch.isEmpty() ? 1 : 0)));
  }

  private List<Message> oldest() throws SQLException {
    try (Connection connection = database.getConnection();
        PreparedStatement select =
            connection.prepareStatement("SELECT id, payload FROM outbox ORDER BY id LIMIT 100");
        ResultSet rows = select.executeQuery()) {
      List<Message> batch = new ArrayList<>();
      while (rows.next()) {
        batch.add(new Message(rows.getLong("id"), rows.getString("payload")));
      }
      return batch;
    }
  }

  private void delete(Message message) throws SQLException {
    try (Connection connection = database.getConnection();
        PreparedStatement delete = connection.prepareStatement("DELETE FROM outbox WHERE id = ?")) {
      delete.setLong(1, message.id());
      delete.executeUpdate();
    }
  }

  @Override
  public void close() {
    incumbent.close(); // hands over after the current batch
  }
}
