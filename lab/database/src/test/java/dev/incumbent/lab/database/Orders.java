package dev.incumbent.lab.database;

import dev.incumbent.jobs.JobQueue;
import dev.incumbent.jobs.JobRun;
import dev.incumbent.lab.database.QueueLedger.Write;
import dev.incumbent.spring.QueuedJob;
import java.sql.Connection;
import java.time.ZoneOffset;
import java.util.List;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Transactional;

/** The shop's queue: the requests that enqueue on every replica, and their handlers. */
public class Orders {
  static final String PLAIN = "receipt";
  static final String KEYED = "reindex";
  static final String REPEATING = "invoice";
  static final List<String> JOBS = List.of(PLAIN, KEYED, REPEATING);

  /** All replicas replace a key for this long. It then rests, so that a lost last run shows. */
  private static final long KEY_MILLIS = 2_000;

  /** A request is no leader's work, so only its own timeout ends it in a black hole. */
  private static final int REQUEST_TIMEOUT_MILLIS = 10_000;

  @Autowired private JdbcTemplate jdbc;
  @Autowired private JobQueue queue;

  @Value("${shop.sleep}")
  private String sleep;

  /** Makes each kind of call, and then commits or rolls back. The order's id is the payload. */
  @Transactional
  public void place(String order, boolean commits) {
    jdbc.execute((Connection connection) -> {
      connection.setNetworkTimeout(Runnable::run, REQUEST_TIMEOUT_MILLIS);
      return null;
    });
    write(false, PLAIN, queue.enqueue(PLAIN, order), order);
    // The key's row is now locked, so the ledger has its calls in the order of their commits.
    String key = "page-" + System.currentTimeMillis() / KEY_MILLIS;
    queue.enqueueOrReplace(KEYED, key, order);
    write(false, KEYED, key, order);
    String tenant = commits ? "tenant" : order;
    queue.repeat(REPEATING, tenant, Shop.CRON, ZoneOffset.UTC);
    write(false, REPEATING, tenant, order);
    if (!commits) {
      throw new IllegalStateException("declined");
    }
  }

  @QueuedJob(name = PLAIN)
  @Transactional
  public void sendReceipt(JobRun run) {
    handle(run, run.payload());
  }

  @QueuedJob(name = KEYED)
  @Transactional
  public void reindex(JobRun run) {
    handle(run, run.payload());
  }

  /** It catches up on every instant, so that each gap in the ledger is a loss. */
  @QueuedJob(name = REPEATING, catchUp = 1_000)
  @Transactional
  public void invoice(JobRun run) {
    handle(run, Long.toString(run.scheduledFor().toEpochMilli()));
  }

  /** The slow statement lets faults hit an attempt, and also waits for a locked ledger. */
  private void handle(JobRun run, String payload) {
    write(true, run.job(), run.key(), payload);
    jdbc.execute("SELECT " + sleep + "(0.4), (SELECT MAX(id) FROM ledger)");
  }

  private void write(boolean effect, String job, String key, String payload) {
    Write write = new Write(effect, job, key, payload, System.currentTimeMillis());
    jdbc.update(QueueLedger.INSERT, effect, job, key, payload, write.atMillis());
    ShopControl.printAfterCommit("queued", write);
  }
}
