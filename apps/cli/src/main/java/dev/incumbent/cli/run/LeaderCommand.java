package dev.incumbent.cli.run;

import dev.incumbent.cli.output.Output;
import dev.incumbent.cli.supervisor.CommandEnd;
import dev.incumbent.cli.supervisor.ForwardedSignal;
import dev.incumbent.cli.supervisor.StopCause;
import dev.incumbent.cli.supervisor.Supervisor;
import dev.incumbent.cli.supervisor.SupervisorConfig;
import dev.incumbent.cli.supervisor.TimeReading;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.LeaderTask;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.StopSignal;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.error.LeadershipLostException;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/**
 * Leads by running the command: from the grant until the whole process group is gone.
 *
 * <p>Guarantees: S-5 ({@link #lead} returns after the group was seen empty, or the outcome says
 * that it was not), S-7 (the supervisor is given each new deadline and kills by itself when there
 * is none).
 *
 * <p>Threads: {@link #lead} runs on the candidacy's thread; the rest may be called by any.
 */
final class LeaderCommand implements LeaderTask {
  /** How often the deadline is passed on. It only ever moves by renewals, a TTL/5 apart. */
  private static final long POLL_MILLIS = 20;

  /**
   * After so many runs in a row that lost the lease, {@code --once} and {@code --every} give up.
   */
  private static final int MAX_LOST_RUNS = 3;

  private final RunConfig config;
  private final String coordinatorUri;
  private final CompletedRuns runs;
  private final Output output;
  private final Consumer<CompletedRuns.Settled> settled;
  private final CompletableFuture<Integer> over = new CompletableFuture<>();
  private final AtomicReference<Turn> turn = new AtomicReference<>(Turn.AWAITED);
  private final Object starting = new Object();
  private volatile Optional<Supervisor> running = Optional.empty();
  private volatile Optional<Outcome> outcome = Optional.empty();
  private volatile Optional<ForwardedSignal> forwarded = Optional.empty();
  private volatile Optional<Instant> unrecorded = Optional.empty();
  private volatile boolean announced;
  private volatile int lostRuns;

  /** Whether it may still be called off: nobody does that to a command that may have begun. */
  private enum Turn {
    AWAITED,
    TAKEN,
    CALLED_OFF
  }

  /**
   * How the last leadership went.
   *
   * @param lost the command was stopped because the leadership was over, and may be run again
   * @param groupEmpty the whole process group was seen gone
   * @param bySignal a signal to {@code run} ended the command, which is not to be run again
   */
  record Outcome(int exitCode, boolean lost, boolean groupEmpty, boolean bySignal) {
    static final Outcome NOTHING_TO_RUN = new Outcome(0, false, true, false);
    static final Outcome LOST_BEFORE = new Outcome(CommandEnd.LEADERSHIP_LOST, true, true, false);
  }

  /**
   * @param settled is told why there is nothing to run
   */
  LeaderCommand(
      RunConfig config,
      String coordinatorUri,
      CompletedRuns runs,
      Output output,
      Consumer<CompletedRuns.Settled> settled) {
    this.config = config;
    this.coordinatorUri = coordinatorUri;
    this.runs = runs;
    this.output = output;
    this.settled = settled;
  }

  /**
   * Completes with the command's exit code if it is not to be run again, whatever becomes of the
   * candidacy: a signal ended it; or something of it cannot be ended, and then {@link #lead} never
   * returns, and releases nothing.
   */
  CompletableFuture<Integer> over() {
    return over;
  }

  /** How the last leadership went, if there was one. */
  Optional<Outcome> outcome() {
    return outcome;
  }

  /** Whether it leads. */
  boolean hasTurn() {
    return turn.get() == Turn.TAKEN;
  }

  /** Whether it leads and has said so: there was something to run. */
  boolean isAnnounced() {
    return announced;
  }

  /** Gives up its turn, unless that has come; whether it did. */
  boolean callOff() {
    return turn.compareAndSet(Turn.AWAITED, Turn.CALLED_OFF);
  }

  /**
   * Passes a signal on to the command; whether there is one. While one is being started, this waits
   * until it is known.
   */
  boolean forward(ForwardedSignal signal) {
    synchronized (starting) {
      Optional<Supervisor> supervisor = running;
      supervisor.ifPresent(
          it -> {
            forwarded = Optional.of(signal);
            it.forward(signal);
          });
      return supervisor.isPresent();
    }
  }

  @Override
  public void lead(Leadership leadership) throws IOException, InterruptedException {
    if (!turn.compareAndSet(Turn.AWAITED, Turn.TAKEN)) {
      return;
    }
    runs.leads(leadership);
    try {
      Optional<ElectionView> view =
          config.repetition().isLimited() ? runs.look(leadership) : Optional.empty();
      if (isSettled(leadership, view)) {
        outcome = Optional.of(Outcome.NOTHING_TO_RUN);
        return;
      }
      output.note(
          "'"
              + config.candidate()
              + "' leads '"
              + config.election()
              + "' with token "
              + leadership.token());
      announced = true;
      Instant began = runs.beginning(view);
      conclude(supervise(leadership), leadership, began);
    } catch (LeadershipLostException e) {
      leadership.endsAs(EndReason.LOST, "it was over before the command could start");
      outcome = Optional.of(Outcome.LOST_BEFORE);
    }
  }

  /** Whether the command was completed: by another, or by this process, which could not say so. */
  private boolean isSettled(Leadership leadership, Optional<ElectionView> view)
      throws InterruptedException {
    if (unrecorded.isPresent() && isRecorded(leadership, unrecorded.get())) {
      return true;
    }
    Optional<CompletedRuns.Settled> why = runs.findSettled(view);
    why.ifPresent(settled);
    if (why.isEmpty()) {
      view.flatMap(runs::findUnknown).ifPresent(unknown -> output.note(unknown + ": runs again"));
    }
    return why.isPresent();
  }

  private boolean isRecorded(Leadership leadership, Instant began) throws InterruptedException {
    try {
      boolean recorded = runs.record(leadership, began);
      unrecorded = recorded ? Optional.empty() : Optional.of(began);
      return recorded;
    } catch (IncumbentException refused) {
      output.warn(
          "the command is complete, but others will run it again: " + refused.failure().message());
      unrecorded = Optional.empty();
      return true;
    }
  }

  private void conclude(Watched watched, Leadership leadership, Instant began)
      throws InterruptedException {
    CommandEnd end = watched.end();
    // Once the command has done its work, the leadership's end matters to the record only.
    boolean completed =
        config.repetition().isLimited()
            && end.exitCode() == 0
            && end.stopCause().filter(it -> it != StopCause.LEFTOVER).isEmpty();
    boolean lost =
        !completed
            && (end.leadershipLost()
                || leadership.stopSignal().cause().isPresent()
                || leadership.remaining().isZero());
    String why = lost ? StopWords.of(end, leadership, config.timings(), watched.clocks()) : "";
    if (completed) {
      lost = !isRecorded(leadership, began);
      why = lost ? "the command is complete, which could not be recorded in time" : "";
    }
    boolean bySignal = isEndedBySignal(end);
    outcome = Optional.of(new Outcome(end.exitCode(), lost, end.groupEmpty(), bySignal));
    report(end, lost, why);
    if (!end.groupEmpty()) {
      over.complete(end.exitCode());
      new CountDownLatch(1).await();
    }
    if (bySignal) {
      leadership.endsAs(EndReason.CLOSED, "'run' got SIG" + forwarded.orElseThrow());
    } else if (lost) {
      leadership.endsAs(EndReason.LOST, why);
    }
  }

  /** To many programs HUP is but the word to read their configuration again. */
  private boolean isEndedBySignal(CommandEnd end) {
    return forwarded
        .filter(it -> it != ForwardedSignal.HUP || end.exitCode() == it.exitCode())
        .isPresent();
  }

  @Override
  public void ended(Leadership leadership, EndReason reason) {
    Optional<Outcome> last = outcome;
    if (announced) {
      output.note(
          "token "
              + leadership.token()
              + " of '"
              + config.election()
              + "' ended: "
              + Output.word(reason));
      giveUpIfAlwaysLost(last, reason);
    }
    announced = false;
    turn.compareAndSet(Turn.TAKEN, Turn.AWAITED);
    last.filter(Outcome::bySignal).ifPresent(it -> over.complete(it.exitCode()));
  }

  /** A job that costs its own lease, as a dump that locks the election table does, never ends. */
  private void giveUpIfAlwaysLost(Optional<Outcome> last, EndReason reason) {
    boolean leaseLost =
        last.filter(Outcome::lost).isPresent()
            && unrecorded.isEmpty()
            && (reason == EndReason.LOST || reason == EndReason.EXPIRED);
    lostRuns = leaseLost ? lostRuns + 1 : 0;
    if (config.repetition().isLimited() && lostRuns >= MAX_LOST_RUNS) {
      output.warn(
          "giving up: the lease could not be renewed during "
              + lostRuns
              + " runs in a row. Check whether the command blocks the coordinator; run a dump of"
              + " its database with --single-transaction");
      turn.set(Turn.CALLED_OFF);
      over.complete(CommandEnd.LEADERSHIP_LOST);
    }
  }

  /**
   * A command that has ended.
   *
   * @param clocks read before it was told to stop, if it was
   */
  private record Watched(CommandEnd end, TimeReading clocks) {}

  private Watched supervise(Leadership leadership) throws IOException, InterruptedException {
    // Read first: a wall clock that jumped before it is the leadership's to see, later ones the
    // supervisor's.
    TimeReading since = TimeReading.take(System::nanoTime);
    leadership.requireValid();
    SupervisorConfig how =
        new SupervisorConfig(
            config.command(),
            environment(leadership),
            config.grace(),
            config.timings().margin(),
            System::nanoTime);
    try (Supervisor supervisor = start(how, leadership, since)) {
      return watch(supervisor, leadership);
    } finally {
      running = Optional.empty();
    }
  }

  /** The command runs before this returns: a signal that comes meanwhile is for it. */
  private Supervisor start(SupervisorConfig how, Leadership leadership, TimeReading since)
      throws IOException {
    synchronized (starting) {
      Supervisor supervisor = Supervisor.start(how, () -> deadlineNanos(leadership), since);
      forwarded = Optional.empty();
      running = Optional.of(supervisor);
      return supervisor;
    }
  }

  private static Watched watch(Supervisor supervisor, Leadership leadership)
      throws InterruptedException {
    TimeReading clocks = TimeReading.take(System::nanoTime);
    while (true) {
      TimeReading before = TimeReading.take(System::nanoTime);
      Optional<StopSignal.Cause> cause = leadership.stopSignal().cause();
      if (cause.isPresent()) {
        supervisor.freeze();
        supervisor.stop();
      } else {
        clocks = before;
        supervisor.extend(deadlineNanos(leadership));
      }
      try {
        return new Watched(supervisor.ended().get(POLL_MILLIS, TimeUnit.MILLISECONDS), clocks);
      } catch (TimeoutException e) {
        // Still running: look at the leadership again.
      } catch (ExecutionException e) {
        throw new IllegalStateException(e.getCause());
      }
    }
  }

  /**
   * The deadline on {@code System.nanoTime}: the clock is read first, so that a pause makes it
   * earlier only.
   */
  private static long deadlineNanos(Leadership leadership) {
    long now = System.nanoTime();
    Duration remaining = leadership.remaining();
    return now + remaining.toNanos();
  }

  private Map<String, String> environment(Leadership leadership) {
    Map<String, String> variables = new LinkedHashMap<>();
    variables.put("INCUMBENT_TOKEN", leadership.token().toString());
    variables.put("INCUMBENT_GRANT", leadership.grant().toString());
    variables.put("INCUMBENT_ELECTION", leadership.election().value());
    variables.put("INCUMBENT_CANDIDATE", config.candidate().value());
    variables.put("INCUMBENT_COORDINATOR", coordinatorUri);
    return variables;
  }

  private void report(CommandEnd end, boolean lost, String why) {
    String words =
        end.match(
            exited -> "the command exited with " + exited.code(),
            signalled -> "the command was ended by signal " + signalled.signal(),
            notExecuted -> "cannot run '" + config.command().get(0) + "': " + notExecuted.reason(),
            notStarted -> "the leadership was over before the command could start",
            stuck ->
                "processes " + stuck.pids() + " survived SIGKILL: the lease is left to run out",
            unsupervised -> "the companion process failed: " + unsupervised.reason());
    if (lost) {
      output.warn(words + "; " + why);
    } else if (end.exitCode() >= CommandEnd.FAILED && end.exitCode() <= CommandEnd.NOT_FOUND) {
      output.warn(words);
    } else {
      output.note(words);
    }
  }
}
