package dev.incumbent.examples.debezium;

import dev.incumbent.election.LeaderTask;
import dev.incumbent.election.Leadership;
import dev.incumbent.fence.jdbc.FencedDataSource;
import io.debezium.DebeziumException;
import io.debezium.engine.ChangeEvent;
import io.debezium.engine.DebeziumEngine;
import io.debezium.engine.DebeziumEngine.RecordCommitter;
import io.debezium.engine.format.Json;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Properties;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import javax.sql.DataSource;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs one Debezium engine for PostgreSQL per leadership, with fenced writes and offsets. Run this
 * on every replica:
 *
 * <pre>{@code
 * LeaderEngine engine = new LeaderEngine(database, settings, sink);
 * HealthConfig health = HealthConfig.of(engine::checkProgress).thresholds(3, 1);
 * LeadOptions options =
 *     LeadOptions.defaults()
 *         .fencedBy(database.fence())
 *         .campaign(it -> it.health(health).drainBound(Duration.ofSeconds(20)));
 * incumbent.lead("order-history", options, engine);
 * }</pre>
 *
 * <p>A leader that is stopped finishes its batch and saves the offsets, so nothing is repeated. If
 * it is killed or paused, another replica continues from the saved offsets after the lease, and the
 * open batch is rolled back. If the engine hangs, the health check fails, and the leader steps
 * down.
 *
 * <p>Debezium's {@code run()} returns normally when the engine fails, and reports the cause only to
 * a callback. Work that returns leaves the election, so {@code LeaderEngine} throws instead. It
 * turns off Debezium's retries, which would compete with the successor for the slot. A change on
 * which your sink always fails blocks those behind it, on every replica.
 *
 * <p>Closing the engine interrupts your sink. {@code LeaderEngine} therefore waits up to 10 s for
 * the current batch, starts no other, and then closes the engine. If that outlasts the drain bound,
 * the lease expires, and the fence rejects the rest. Allow for both in your platform's grace
 * period.
 *
 * <p>{@code LeaderEngine} also sets {@code message.prefix.exclude.list=incumbent}, which keeps
 * Incumbent's own logical messages from your sink.
 *
 * <p>A successor terminates its predecessor's replication connection. The fence must be in the
 * database that has the slot.
 *
 * <p>The pool's user needs the role {@code pg_signal_backend}, unless Debezium logs in as the same
 * user. That role cannot terminate a superuser's session, so do not let Debezium log in as one.
 */
public final class LeaderEngine implements LeaderTask {
  /** Stores changes. A change can arrive again after a crash or a pause. */
  public interface Sink {
    /** Returns once the changes are committed through {@code bound}. */
    void store(DataSource bound, List<ChangeEvent<String, String>> changes) throws SQLException;
  }

  private static final Logger LOG = LoggerFactory.getLogger(LeaderEngine.class);
  private static final Duration BATCH_TIMEOUT = Duration.ofSeconds(10);
  private static final int MISSED_HEARTBEATS = 6;

  private final FencedDataSource database;
  private final Properties settings = new Properties();
  private final Sink sink;
  private final Duration stallLimit;

  /** The offsets of the engine that is polling; null on a standby. */
  private volatile FencedOffsets.Registration watched;

  public LeaderEngine(FencedDataSource database, Properties connector, Sink sink) {
    this.database = database;
    this.sink = sink;
    settings.setProperty("message.prefix.exclude.list", "incumbent"); // Incumbent's own messages
    settings.setProperty("heartbeat.interval.ms", "10000");
    settings.setProperty("offset.flush.interval.ms", "0"); // after each batch
    // The election retries. Debezium's own retries would compete with a successor for the slot.
    settings.setProperty("errors.max.retries", "0");
    settings.setProperty("slot.max.retries", "0");
    settings.putAll(connector);
    long heartbeatMillis = Long.parseLong(settings.getProperty("heartbeat.interval.ms"));
    if (heartbeatMillis <= 0) {
      throw new IllegalArgumentException("The health check needs a positive heartbeat.interval.ms");
    }
    stallLimit = Duration.ofMillis(heartbeatMillis).multipliedBy(MISSED_HEARTBEATS);
  }

  /**
   * Fails if neither a change nor a heartbeat has reached the offsets' table for too long.
   *
   * <p>The lease is renewed even while the engine hangs. {@code LeaderEngine} turns on Debezium's
   * heartbeats, which pass through the same queue as the changes, and then to the offsets' table.
   * {@code checkProgress} fails when no offset has been saved for six heartbeats, by default one
   * minute, and always passes on a standby. Raise {@code heartbeat.interval.ms} if a batch, or the
   * first row of a snapshot, can take longer.
   *
   * <p>The connector creates heartbeats itself, so they do not show that the server still sends
   * changes. Monitor the slot's lag in {@code pg_replication_slots} too.
   */
  public void checkProgress() {
    FencedOffsets.Registration offsets = watched;
    if (offsets != null && offsets.age().compareTo(stallLimit) > 0) {
      throw new IllegalStateException(
          "The engine has saved no offset for " + offsets.age().toSeconds() + " s");
    }
  }

  @Override
  public void lead(Leadership leadership) throws Exception {
    DataSource bound = database.boundTo(leadership);
    freeSlot(bound);
    try (FencedOffsets.Registration offsets = new FencedOffsets.Registration(bound)) {
      new Run(bound, offsets).until(leadership);
    } finally {
      watched = null;
    }
  }

  /**
   * Ends the replication connection of a paused predecessor. The statement runs after the fence's
   * check and in its transaction, so a former leader cannot do this to its successor.
   *
   * <p>A paused leader keeps its replication connection, and PostgreSQL lets only one connection
   * use a slot. Without help, the successor could not start until {@code wal_sender_timeout} has
   * passed.
   */
  private void freeSlot(DataSource bound) throws SQLException {
    String terminate =
        """
        SELECT pg_terminate_backend(active_pid, 5000) FROM pg_replication_slots
        WHERE slot_name = ? AND database = current_database() AND active
        """;
    try (Connection connection = bound.getConnection();
        PreparedStatement sql = connection.prepareStatement(terminate)) {
      sql.setString(1, settings.getProperty("slot.name", "debezium"));
      sql.execute();
    }
  }

  /** The engine of one leadership. */
  private final class Run implements DebeziumEngine.ConnectorCallback {
    private final DataSource bound;
    private final FencedOffsets.Registration offsets;
    private final Semaphore batch = new Semaphore(1, true);
    private final CompletableFuture<Void> polling = new CompletableFuture<>();
    private final CompletableFuture<Throwable> ended = new CompletableFuture<>();

    Run(DataSource bound, FencedOffsets.Registration offsets) {
      this.bound = bound;
      this.offsets = offsets;
    }

    void until(Leadership leadership) throws Exception {
      Properties all = new Properties();
      all.putAll(settings);
      all.putAll(offsets.settings());
      DebeziumEngine<ChangeEvent<String, String>> engine =
          DebeziumEngine.create(Json.class)
              .using(all)
              .using(this)
              .using((success, message, failure) -> ended.complete(failure))
              .notifying(this::handle)
              .build();
      Thread thread = new Thread(engine, "debezium");
      thread.setUncaughtExceptionHandler((it, failure) -> ended.complete(failure));
      thread.start();
      // Debezium refuses to close while it starts, and returning would leave it running.
      CompletableFuture.anyOf(ended, polling.thenCompose(it -> leadership.stopSignal().asStage()))
          .get();
      if (ended.isDone()) {
        // The engine tells only its callback. Returning would leave the election permanently.
        throw new IllegalStateException("The engine has stopped", ended.get());
      }
      LOG.info("Stopping the engine: {}", leadership.stopSignal().cause().orElseThrow());
      // Closing interrupts the sink, so let it finish its batch, and start no other.
      boolean unused = batch.tryAcquire(BATCH_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
      try {
        engine.close();
      } catch (IllegalStateException alreadyStopping) {
        // It has failed meanwhile, as a replaced leader's does, and has logged why.
      }
      thread.join();
    }

    @Override
    public void pollingStarted() {
      watched = offsets;
      polling.complete(null);
    }

    /** Moves the offsets only after the sink's commit, so that no change is lost. */
    private void handle(
        List<ChangeEvent<String, String>> events,
        RecordCommitter<ChangeEvent<String, String>> committer)
        throws InterruptedException {
      batch.acquire();
      try {
        List<ChangeEvent<String, String>> changes =
            events.stream()
                .filter(it -> !it.destination().startsWith("__debezium-heartbeat."))
                .toList();
        if (!changes.isEmpty()) {
          sink.store(bound, changes);
        }
        for (ChangeEvent<String, String> event : events) {
          committer.markProcessed(event);
        }
        committer.markBatchFinished();
      } catch (SQLException e) {
        throw new DebeziumException(e);
      } finally {
        batch.release();
      }
    }
  }
}
