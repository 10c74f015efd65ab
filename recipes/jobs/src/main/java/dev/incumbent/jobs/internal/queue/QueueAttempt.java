package dev.incumbent.jobs.internal.queue;

import dev.incumbent.coordinators.jdbc.internal.SqlStates;
import dev.incumbent.election.internal.AttemptLeadership;
import dev.incumbent.election.internal.lineage.Lineage;
import dev.incumbent.fence.jdbc.internal.connections.CommitActions;
import dev.incumbent.jobs.RunRecord;
import dev.incumbent.jobs.RunState;
import dev.incumbent.jobs.internal.CommitTasks;
import dev.incumbent.jobs.internal.queue.QueueDispatcher.Claimed;
import dev.incumbent.jobs.internal.queue.QueueDispatcher.Held;
import dev.incumbent.jobs.internal.queue.QueuePlan.Change;
import dev.incumbent.jobs.internal.queue.QueuePlan.Outcome;
import dev.incumbent.jobs.internal.queue.QueueRow.Claim;
import dev.incumbent.jobs.internal.queue.QueueRow.RowId;
import dev.incumbent.jobs.internal.runner.AttemptCommits;
import dev.incumbent.jobs.internal.runner.AttemptState;
import dev.incumbent.jobs.internal.runner.JobAttempt;
import dev.incumbent.jobs.internal.runner.JobAttempt.Ending;
import dev.incumbent.jobs.internal.runner.RemoteWorker;
import dev.incumbent.jobs.internal.schedule.RepeatRule.Commits;
import dev.incumbent.jobs.internal.schedule.RepeatRule.End;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One attempt of a row or a batch, from its claim until its result is stored. The code runs on the
 * thread that calls {@link #run}. If it has to be given up, another thread stores the result.
 *
 * <p>A row that can run again is freed only after the attempt's leadership has ended, and after the
 * commits of its tasks have.
 */
final class QueueAttempt {
  /** How long a completion waits for a caller that has locked the row, and may be waiting too. */
  private static final Duration COMPLETION_WAIT = Duration.ofSeconds(1);

  private static final long PAUSE_MILLIS = 10;

  /** What an attempt needs from its worker. */
  interface Host {
    QueueResults results();

    QueueReporter reporter();

    CommitTasks commitTasks();

    /** The database's time, or in a test the time that this name has reached. */
    long now(Claimed row);

    boolean isShuttingDown(String job);

    /** Called once, on any thread. */
    void ended(QueueAttempt attempt);
  }

  /** The attempt's code and what watches it. */
  private record Started(AttemptState state, JobAttempt code, AttemptCommits commits) {}

  final QueueHandler handler;
  final List<Claimed> claimed;
  final AttemptLeadership leadership;
  private final Host host;
  private final Claim claim;
  private final long startNanos = System.nanoTime();

  /** The rows that the code runs, as they were stored when it started. */
  private final Map<RowId, QueueRow> rows = new LinkedHashMap<>();

  private volatile @Nullable Started started;

  /** Set before {@link #started} is read, and the reverse, so that one side stops the code. */
  private volatile boolean isStopped;

  /** The shutdown has stopped waiting for the code, and then for its result. */
  private volatile boolean isCancelled;

  private volatile boolean isAbandoned;

  /** The completion has begun, so the rows may be gone because they have committed. */
  private volatile boolean isCompleting;

  /** A transaction has the completion, and may have committed. */
  private volatile boolean hasCompleted;

  /** The completion did not get its rows. That is no failure of the code. */
  private volatile boolean isSuperseded;

  QueueAttempt(QueueHandler handler, List<Claimed> claimed, Host host) {
    this.handler = handler;
    this.claimed = claimed;
    this.host = host;
    claim = Held.of(claimed.getFirst().row()).claim();
    leadership = new AttemptLeadership(host.results().slot());
  }

  Duration age() {
    return Duration.ofNanos(System.nanoTime() - startNanos);
  }

  /** Stops the code if a poll has found that a row lost its claim, as to a cancellation. */
  void stopIfGone(Set<Held> gone) {
    if (!isCompleting && claimed.stream().anyMatch(it -> gone.contains(Held.of(it.row())))) {
      stop();
    }
  }

  void cancel() {
    isCancelled = true;
    stop();
  }

  void abandon() {
    isAbandoned = true;
  }

  private void stop() {
    isStopped = true;
    Optional.ofNullable(started).ifPresent(it -> it.code().stop());
  }

  void run() {
    boolean hasStarted = false;
    try {
      for (Claimed row : claimed) {
        admit(row).ifPresent(it -> rows.put(it.id(), it));
      }
      if (!rows.isEmpty()) {
        Started own = prepare();
        hasStarted = true;
        LocalWorkers.RUNNING.set(rows.values().stream().map(Held::of).toList());
        own.code().runHere(handler.plan.options().timeout(), ending -> finish(own, ending));
      }
    } catch (SQLException | InterruptedException | RuntimeException e) {
      host.reporter().notRecorded(claimed, e, null);
    } finally {
      LocalWorkers.RUNNING.remove();
      if (!hasStarted) {
        host.ended(this);
      }
    }
  }

  /** Returns the row that is to start, after storing what must precede that. */
  private Optional<QueueRow> admit(Claimed candidate) throws SQLException, InterruptedException {
    QueueRow row = candidate.row();
    long now = host.now(candidate);
    if (candidate.hasSiblings() && hasRunningSibling(row)) {
      var _ =
          store(List.of(row.id()), (it, at) -> QueuePlan.ended(row, it, Outcome.yielded(row), at));
      return Optional.empty();
    }
    Optional<Outcome> outcome = handler.plan.admit(row, now);
    if (outcome.isEmpty()) {
      return Optional.of(row);
    }
    Change change =
        store(List.of(row.id()), (it, _) -> QueuePlan.admitted(row, it, outcome.get(), now))
            .get(row.id());
    if (change != null) {
      host.reporter().report(handler, row, outcome.get(), Duration.ZERO, null, null);
    }
    return Optional.ofNullable(change).map(Change::row).filter(it -> it.claim() != null);
  }

  private boolean hasRunningSibling(QueueRow row) {
    try {
      return host.results().database().onRows(it -> it.hasRunningSibling(row.id()));
    } catch (SQLException _) {
      return true;
    }
  }

  private Map<RowId, Change> store(Collection<RowId> ids, QueueResults.Decision decision)
      throws SQLException, InterruptedException {
    return host.results().store(ids, claim, decision, () -> !isAbandoned);
  }

  private Started prepare() {
    List<AttemptState.Subject> subjects =
        rows.values().stream().map(host.reporter()::subjectOf).toList();
    AttemptState state =
        new AttemptState(
            subjects, leadership, this::complete, () -> host.isShuttingDown(handler.name()));
    Started own =
        new Started(
            state,
            new JobAttempt(state, handler.task, handler.classLoader),
            new AttemptCommits(leadership, handler.isTransactional()));
    started = own;
    if (isStopped) {
      own.code().stop();
    }
    return own;
  }

  /** Removes or advances the rows in the handler's transaction. */
  private boolean complete(Connection connection, RunRecord succeeded) throws SQLException {
    isCompleting = true;
    try {
      return complete(host.results().database().table(connection));
    } catch (SQLException e) {
      // Under REPEATABLE READ, a caller's change since the snapshot ends up here.
      isSuperseded = SqlStates.isRetryable(e);
      throw e;
    }
  }

  private boolean complete(QueueTable table) throws SQLException {
    QueueTable direct = table.at(claimed);
    List<RowId> left = new ArrayList<>(rows.keySet());
    if (rows.values().stream().anyMatch(it -> it.repeat() == null)) {
      Set<String> deleted = new HashSet<>(direct.deleteFinished(left, claim));
      left.removeIf(it -> deleted.contains(it.key()));
    }
    List<Change> changes = new ArrayList<>();
    long endNanos = System.nanoTime() + COMPLETION_WAIT.toNanos();
    for (QueueTable next = direct; !left.isEmpty(); next = table) {
      Map<RowId, Change> written =
          QueueResults.write(next, left, claim, decision(Outcome::success));
      left.removeAll(written.keySet());
      changes.addAll(written.values());
      if (!left.isEmpty() && next.equals(table) && (System.nanoTime() - endNanos > 0 || !pause())) {
        isSuperseded = true;
        return false;
      }
    }
    hasCompleted = true;
    AttemptState state = Objects.requireNonNull(started).state();
    CommitActions.register(
        host.results().fenced(),
        table.connection(),
        () -> {
          state.noteCommitted();
          QueueResults.wake(changes);
        });
    return true;
  }

  private static boolean pause() {
    try {
      Thread.sleep(PAUSE_MILLIS);
      return true;
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  private QueueResults.Decision decision(Function<QueueRow, Outcome> outcomes) {
    return (stored, now) -> {
      QueueRow row = Objects.requireNonNull(rows.get(stored.id()));
      return QueuePlan.ended(row, stored, outcomes.apply(row), now);
    };
  }

  private void finish(Started own, Ending ending) {
    Throwable error = own.code().error();
    try {
      if (own.code().isAlive()) {
        handler.hung.add(own.code());
        host.reporter().leftBehind(claimed.getFirst().row());
      }
      host.commitTasks().add(handler.name(), leadership);
      if (hasSucceeded(own, ending)) {
        Lineage.detach(leadership);
        handler.successes.add(age());
        report(rows.keySet(), Outcome::success, error);
      } else {
        fail(own, ending);
      }
      // As at the release of a leadership, a call on another thread is awaited.
      while (leadership.hasCalls() && !leadership.remaining().isZero() && !isCancelled) {
        Thread.sleep(PAUSE_MILLIS);
      }
    } catch (SQLException | InterruptedException | RuntimeException e) {
      host.reporter().notRecorded(claimed, e, error);
    } finally {
      own.commits().close();
      leadership.end();
      host.ended(this);
    }
  }

  private boolean hasSucceeded(Started own, Ending ending)
      throws SQLException, InterruptedException {
    if (!handler.isTransactional()) {
      if (ending == Ending.RETURNED) {
        var _ = store(rows.keySet(), decision(Outcome::success));
      }
      return ending == Ending.RETURNED;
    }
    // A completion whose commit was not confirmed has succeeded if its rows have lost their claim.
    return own.state().findCommitted().isPresent()
        || (hasCompleted && store(rows.keySet(), (stored, _) -> Change.to(stored)).isEmpty());
  }

  private void fail(Started own, Ending ending) throws SQLException, InterruptedException {
    boolean isShutdown = host.isShuttingDown(handler.name());
    JobAttempt.Cause cause =
        isSuperseded
            ? new JobAttempt.Cause(
                End.CUT_SHORT, "The completion conflicted with another transaction.")
            : own.code().explain(RemoteWorker.of(handler.task), handler.plan.options(), isShutdown);
    Throwable error = own.code().error();
    String why =
        ending == Ending.THREW && !isSuperseded
            ? QueueReporter.describe(error, rows.values())
            : cause.why();
    QueueRow first = rows.values().iterator().next();
    boolean wouldRepeat =
        outcome(first, cause.end(), Commits.NONE, why).state() == RunState.RETRYING;
    boolean isDecisive =
        wouldRepeat
            && handler.isTransactional()
            && !handler.plan.options().repeats().asksForRetries();
    if (wouldRepeat && !isDecisive) {
      var _ = own.commits().awaitTasks(() -> !isCancelled);
    }
    Commits found = own.commits().find(isDecisive, () -> !isCancelled);
    Function<QueueRow, Outcome> outcomes = it -> outcome(it, cause.end(), found, why);
    boolean isFinal =
        outcomes.apply(first).state() == RunState.FAILED
            && (ending == Ending.THREW || ending == Ending.RETURNED);
    if (!isFinal) {
      leadership.end();
      leadership
          .tasks()
          .awaitCommits(() -> isAbandoned ? 0 : host.results().slot().remaining().toNanos());
    }
    Map<RowId, Change> stored = store(rows.keySet(), decision(outcomes));
    if (isFinal && !stored.isEmpty()) {
      Lineage.detach(leadership);
    }
    rows.values().stream()
        .filter(it -> !stored.containsKey(it.id()))
        .forEach(host.reporter()::gone);
    if (isSuperseded) {
      // On MySQL, the completion has locked the key's new row, so a claim may have skipped it.
      new LocalWorkers.WakeUp(handler.name(), 0).run();
    }
    if (cause.end() != End.NOT_STARTED) {
      report(stored.keySet(), outcomes, error);
    }
  }

  private void report(
      Set<RowId> ids, Function<QueueRow, Outcome> outcomes, @Nullable Throwable error) {
    Throwable shown = QueueReporter.shown(error, rows.values());
    Outcome first = outcomes.apply(rows.values().iterator().next());
    boolean isSplit = rows.size() > 1 && first.state() == RunState.RETRYING;
    if (isSplit) {
      host.reporter().split(handler, rows.size(), first.run().detail(), shown);
    }
    for (QueueRow row : rows.values()) {
      if (ids.contains(row.id()) && !isSplit) {
        host.reporter().report(handler, row, outcomes.apply(row), age(), error, shown);
      }
    }
  }

  private Outcome outcome(QueueRow row, End end, Commits commits, String why) {
    return rows.size() > 1
        ? handler.plan.outcomeInBatch(row, end, commits, why)
        : handler.plan.outcome(row, end, commits, why);
  }
}
