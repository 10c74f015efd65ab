package dev.incumbent.lab.demo;

import dev.incumbent.codec.Bytes;
import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.FencedStore;
import dev.incumbent.election.LeaderTask;
import dev.incumbent.election.Leadership;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.error.LeadershipLostException;
import dev.incumbent.fence.jdbc.FencedWriter;
import dev.incumbent.history.HistoryEvent;
import dev.incumbent.history.HistoryEvent.Outcome;
import dev.incumbent.lab.harness.LedgerTable;
import dev.incumbent.lab.harness.StdinCommands;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * One candidate of the demo. While it leads, it increments both counters as fast as it can. It
 * never checks its lease before a write, so only the fences protect the data (S-3).
 *
 * <p>{@link #lead} runs on the candidacy's thread, and {@link #execute} on any thread.
 */
final class DemoCandidate implements LeaderTask {
  /** The counter's key in the coordinator's key-value store. */
  static final String COUNTER_KEY = "demo/counter";

  /** The key-value store's name in the history. */
  static final String KEY_VALUE = "key-value";

  /**
   * The wait between rounds of writes, because all of the demo's processes share the processors.
   */
  private static final long PAUSE_MILLIS = 2;

  /** How long the work takes to stop gracefully. */
  private static final long WIND_DOWN_MILLIS = 100;

  /** The number of retries of a write whose outcome is unknown. */
  private static final int ATTEMPTS = 20;

  private static final long END_CALLBACK_SECONDS = 60;
  private static final Duration ASSUMED_LEASE_REMAINING = Duration.ofSeconds(1);

  /** A store's response: the outcome for the history, and a text for the narration. */
  private record WriteResult(Outcome outcome, String text) {}

  private final String process;
  private final ElectionName election;
  private final FencedStore store;
  private final LedgerTable ledger;
  private final CandidateReports reports;

  /** Held from the start of a leadership until its end has been reported. */
  private final Semaphore endReported = new Semaphore(1);

  private final BlockingQueue<String> resumeSignals = new LinkedBlockingQueue<>();
  private volatile boolean holdNext;
  private volatile long reportAfterNanos = Long.MAX_VALUE;
  private long count;

  DemoCandidate(
      String process,
      ElectionName election,
      FencedStore store,
      LedgerTable ledger,
      CandidateReports reports) {
    this.process = process;
    this.election = election;
    this.store = store;
    this.ledger = ledger;
    this.reports = reports;
  }

  /** Both stores are fences, and each claim is recorded. The demo asks for fast failover. */
  CampaignConfig campaign(CandidateName candidate) {
    return CampaignConfig.of(election, candidate)
        .fencedBy(
            new RecordedFence(store.asFence(), KEY_VALUE, process, reports),
            new RecordedFence(ledger.fence(), LedgerTable.STORAGE, process, reports))
        .fastFailover()
        .build();
  }

  /** Executes a command from the demo process. */
  void execute(String command) {
    switch (command) {
      case "hold" -> {
        resumeSignals.clear();
        holdNext = true;
      }
      case "go" -> {
        holdNext = false;
        resumeSignals.add(command);
      }
      case "report" -> reportAfterNanos = System.nanoTime();
      default -> throw StdinCommands.unknown(command);
    }
  }

  @Override
  public void lead(Leadership leadership) throws InterruptedException {
    endReported.acquire();
    long token = leadership.token().value();
    reports.elected(process, election, token);
    var _ =
        leadership
            .stopSignal()
            .asStage()
            .thenAccept(cause -> reports.stopSeen(process, election, token, cause));
    Thread worker = new Thread(() -> work(leadership), "demo-work-" + token);
    worker.start();
    leadership.stopSignal().await();
  }

  /**
   * Runs the work on its own thread. The leadership is not released until the work has returned
   * (S-5).
   */
  private void work(Leadership leadership) {
    long token = leadership.token().value();
    try {
      // A successor may lead as soon as the call returns, so its last action is to read the clock.
      long returned =
          leadership.call(() -> {
            while (leadership.stopSignal().cause().isEmpty()) {
              writeBoth(leadership);
              Thread.sleep(PAUSE_MILLIS);
            }
            windDown(leadership);
            return System.nanoTime();
          });
      reports.workReturned(process, election, token, returned);
    } catch (LeadershipLostException _) {
      reports.print("idle " + token);
    } catch (Exception e) {
      throw new IllegalStateException("the demo's work failed", e);
    }
  }

  @Override
  public void ended(Leadership leadership, EndReason reason) {
    reports.ended(process, election, leadership.token().value(), reason);
    endReported.release();
  }

  private void writeBoth(Leadership leadership) throws InterruptedException {
    put(leadership);
    if (holdNext) {
      holdNext = false;
      pauseInTransaction(leadership);
    } else {
      insert(leadership, () -> {});
    }
  }

  /**
   * Passes the fence check, waits for {@code go}, and commits. Then writes to both stores until
   * each accepts or rejects, because the first attempt may use a session or a connection that was
   * lost during the pause.
   */
  private void pauseInTransaction(Leadership leadership) throws InterruptedException {
    insert(
        leadership,
        () -> {
          reports.print("held " + leadership.token());
          try {
            String _ = resumeSignals.take();
          } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
          }
        });
    String late = "late " + leadership.token() + " ";
    reports.print(late + KEY_VALUE + " " + retryUntilDefinite(() -> put(leadership)));
    reports.print(
        late + LedgerTable.STORAGE + " " + retryUntilDefinite(() -> insert(leadership, () -> {})));
  }

  private static String retryUntilDefinite(Supplier<WriteResult> attempt) {
    WriteResult result = attempt.get();
    for (int retries = 0; retries < ATTEMPTS && result.outcome() == Outcome.UNKNOWN; retries++) {
      result = attempt.get();
    }
    return result.text();
  }

  private void windDown(Leadership leadership) throws InterruptedException {
    if (!leadership.remaining().isZero()) {
      Thread.sleep(WIND_DOWN_MILLIS);
      put(leadership);
    }
  }

  private WriteResult put(Leadership leadership) {
    String value = nextValue();
    long startNanos = System.nanoTime();
    try {
      long version =
          store
              .put(
                  FencedStore.Writer.of(leadership),
                  COUNTER_KEY,
                  Bytes.utf8(value),
                  OptionalLong.empty())
              .join();
      long returned =
          recordWrite(KEY_VALUE, leadership, value, startNanos, Outcome.OK, Optional.of(version));
      if (startNanos > reportAfterNanos) {
        reportAfterNanos = Long.MAX_VALUE;
        reports.print("acknowledged " + returned);
      }
      return new WriteResult(Outcome.OK, "accepted");
    } catch (CompletionException e) {
      Throwable cause = e.getCause();
      return recordFailure(KEY_VALUE, leadership, value, startNanos, cause == null ? e : cause);
    }
  }

  private WriteResult insert(Leadership leadership, Runnable beforeCommit) {
    String value = nextValue();
    long startNanos = System.nanoTime();
    FencedWriter writer =
        new FencedWriter(
            leadership.space(),
            leadership.token(),
            leadership.grant(),
            () -> ASSUMED_LEASE_REMAINING);
    try (Connection connection = ledger.open()) {
      ledger.fence().check(connection, writer);
      LedgerTable.increment(connection, leadership.token().value(), value);
      beforeCommit.run();
      connection.commit();
      var _ =
          recordWrite(
              LedgerTable.STORAGE, leadership, value, startNanos, Outcome.OK, Optional.empty());
      return new WriteResult(Outcome.OK, "accepted");
    } catch (SQLException | IncumbentException e) {
      return recordFailure(LedgerTable.STORAGE, leadership, value, startNanos, e);
    }
  }

  private WriteResult recordFailure(
      String storeName, Leadership leadership, String value, long startNanos, Throwable failure) {
    boolean notApplied =
        failure instanceof IncumbentException error && error.code().surelyNotApplied();
    Outcome outcome = notApplied ? Outcome.REFUSED : Outcome.UNKNOWN;
    var _ = recordWrite(storeName, leadership, value, startNanos, outcome, Optional.empty());
    String text =
        failure instanceof IncumbentException error
            ? error.failure().message()
            : failure.getMessage();
    return new WriteResult(outcome, (notApplied ? "rejected: " : "no answer: ") + text);
  }

  private long recordWrite(
      String storeName,
      Leadership leadership,
      String value,
      long startNanos,
      Outcome outcome,
      Optional<Long> position) {
    long now = System.nanoTime();
    reports.record(
        new HistoryEvent.Write(
            process,
            storeName,
            election.value(),
            leadership.token().value(),
            value,
            startNanos,
            now,
            outcome,
            position));
    return now;
  }

  private String nextValue() {
    count++;
    return process + "#" + count;
  }

  /**
   * Campaigns until the coordinator is closed. A candidacy finishes when its last work has
   * returned, which can be before {@link #ended} is called.
   */
  void run(Coordinator coordinator, CandidateName candidate) throws InterruptedException {
    coordinator.campaign(campaign(candidate), this).finished().toCompletableFuture().join();
    var _ = endReported.tryAcquire(END_CALLBACK_SECONDS, TimeUnit.SECONDS);
  }
}
