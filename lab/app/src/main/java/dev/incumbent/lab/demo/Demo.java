package dev.incumbent.lab.demo;

import dev.incumbent.cli.CommandFailedException;
import dev.incumbent.cli.ExitCode;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.history.Checker;
import dev.incumbent.history.History;
import dev.incumbent.history.HistoryEvent;
import dev.incumbent.history.Verdict;
import dev.incumbent.history.Violation;
import dev.incumbent.lab.Figure;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Runs the phases and checks the recorded history. */
final class Demo {
  /** The maximum number of attempts at a phase that external kills interrupt. */
  private static final int ATTEMPTS = 4;

  /** The effects of a process's exit can appear before the exit itself is detected. */
  private static final Duration EXIT_DETECTION_DELAY = Duration.ofSeconds(1);

  private static final String END = "end";

  private final DemoCluster cluster;
  private final Narrator narrator;
  private final List<PhaseResult> results = new ArrayList<>();
  private final List<Violation> phaseViolations = new ArrayList<>();

  /** An aborted phase may have left processes paused or dead. */
  private boolean phaseAborted;

  /** The outcome of a phase. */
  enum Outcome {
    OK,
    /** The situation that the phase tests did not arise, and no rule was violated. */
    INCONCLUSIVE,
    FAILED
  }

  /**
   * The result of one phase.
   *
   * @param why the reason if the outcome is not OK, otherwise empty
   */
  record PhaseResult(String name, Outcome outcome, String why, SortedMap<String, Figure> figures) {}

  /** The result of the whole demo. */
  record Result(List<PhaseResult> phases, Verdict verdict, long leadershipsLostToCoordinator) {
    boolean clean() {
      return verdict.clean();
    }
  }

  Demo(DemoCluster cluster, Narrator narrator) {
    this.cluster = cluster;
    this.narrator = narrator;
  }

  Result run(List<Phase> phases) throws InterruptedException, SQLException {
    narrator.print("starting three coordinator nodes, three candidates and an H2 server");
    open();
    for (Phase phase : phases) {
      if (phaseViolations.isEmpty()) {
        narrator.print("— " + phase.name() + ": " + phase.summary());
        run(phase.name(), () -> phase.run(cluster, narrator));
      } else {
        results.add(
            new PhaseResult(phase.name(), Outcome.FAILED, "it was not run", new TreeMap<>()));
      }
    }
    finish();
    narrator.waitingFor("the verdict");
    List<HistoryEvent> events = cluster.recorded();
    narrator.print("checking " + events.size() + " recorded events");
    Verdict verdict = withPhaseViolations(Checker.judge(new History(events)));
    return new Result(results, verdict, cluster.outages().leadershipsLost(events));
  }

  /** A failure here aborts the demo, because there is nothing to check or repair yet. */
  private void open() throws InterruptedException, SQLException {
    try {
      cluster.open();
    } catch (SQLException | RuntimeException | PhaseFailedException e) {
      List<String> ended =
          cluster.externalKills().awaitAny(EXIT_DETECTION_DELAY)
              ? cluster.externalKills().drain().stream().map(cluster::processOf).toList()
              : List.of();
      String why =
          ended.isEmpty()
              ? "the demo cannot start: " + e.getMessage()
              : ended + " was killed from outside before the demo started: run the demo again";
      throw new CommandFailedException(ExitCode.FAILED, Failure.of(FailureCode.UNAVAILABLE, why));
    }
  }

  private Verdict withPhaseViolations(Verdict checked) {
    List<Violation> all = new ArrayList<>(checked.violations());
    all.addAll(phaseViolations);
    return new Verdict(
        checked.tokens(),
        checked.staleWritesAttempted(),
        checked.staleWritesAccepted(),
        checked.acknowledgedLost(),
        checked.overlaps(),
        all);
  }

  /** The body of a phase, which returns its figures. */
  private interface PhaseAction {
    SortedMap<String, Figure> run() throws PhaseFailedException, InterruptedException, SQLException;
  }

  private void run(String name, PhaseAction action) throws InterruptedException, SQLException {
    try {
      results.add(new PhaseResult(name, Outcome.OK, "", runWithRetries(name, action)));
    } catch (PhaseFailedException e) {
      phaseAborted = true;
      Outcome outcome = e.rule().isPresent() ? Outcome.FAILED : Outcome.INCONCLUSIVE;
      String why = String.valueOf(e.getMessage());
      narrator.print((e.rule().isPresent() ? "FAILED: " : "inconclusive: ") + why);
      e.rule().ifPresent(rule -> phaseViolations.add(new Violation(rule, name + ": " + why)));
      results.add(new PhaseResult(name, outcome, why, new TreeMap<>()));
    }
  }

  /** Repeats a phase that fails because a process was killed from outside. */
  private SortedMap<String, Figure> runWithRetries(String name, PhaseAction action)
      throws PhaseFailedException, InterruptedException, SQLException {
    for (int attempt = 1; ; attempt++) {
      try {
        new ProcessRepair(cluster, narrator).restoreProcesses(phaseAborted);
        phaseAborted = false;
        return action.run();
      } catch (PhaseFailedException | SQLException | RuntimeException e) {
        cluster.requireDirectory();
        if (!cluster.externalKills().awaitAny(EXIT_DETECTION_DELAY)) {
          throw e;
        }
        if (attempt == ATTEMPTS) {
          throw PhaseFailedException.inconclusive(
              "it was interrupted " + ATTEMPTS + " times: " + e.getMessage());
        }
        phaseAborted = true;
        narrator.print(name + " was interrupted (" + e.getMessage() + "); running it again");
      }
    }
  }

  /**
   * Stops the candidates, and reads the stores' contents, on which the verdict depends. It is
   * reported as a phase only if it fails.
   */
  private void finish() throws InterruptedException, SQLException {
    boolean[] storesRead = new boolean[1];
    run(
        END,
        () -> {
          Optional<PhaseFailedException> stopFailure = cluster.stopCandidates();
          cluster.readStores();
          storesRead[0] = true;
          if (stopFailure.isPresent()) {
            throw stopFailure.get();
          }
          return new TreeMap<>();
        });
    PhaseResult last = results.getLast();
    if (!storesRead[0]) {
      throw new CommandFailedException(
          ExitCode.FAILED,
          Failure.of(FailureCode.UNAVAILABLE, "the stores cannot be read: " + last.why()));
    }
    if (last.outcome() == Outcome.OK) {
      results.remove(last);
    }
  }
}
