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
  /** How often a phase is played that somebody else disturbs. */
  private static final int ATTEMPTS = 4;

  /** The end of a process can be felt before it is noticed. */
  private static final Duration NOTICED = Duration.ofSeconds(1);

  private static final String END = "end";

  private final DemoCluster cluster;
  private final Narrator narrator;
  private final List<Played> played = new ArrayList<>();
  private final List<Violation> promisesBroken = new ArrayList<>();

  /** A phase that was given up may have left processes stopped, or ended. */
  private boolean halfDone;

  /** What a phase has shown. */
  enum Outcome {
    OK,
    /** What it was to show did not come about; no rule was broken. */
    NOTHING,
    FAILED
  }

  /**
   * A phase that was played.
   *
   * @param why it is not OK; else empty
   */
  record Played(String name, Outcome outcome, String why, SortedMap<String, Figure> figures) {}

  /** What the demo came to. */
  record Result(List<Played> phases, Verdict verdict, long leadershipsLostToCoordinator) {
    boolean clean() {
      return verdict.clean();
    }
  }

  Demo(DemoCluster cluster, Narrator narrator) {
    this.cluster = cluster;
    this.narrator = narrator;
  }

  Result play(List<Phase> phases) throws InterruptedException, SQLException {
    narrator.say("starting three coordinator nodes, three candidates and an H2 server");
    open();
    for (Phase phase : phases) {
      if (promisesBroken.isEmpty()) {
        narrator.say("— " + phase.name() + ": " + phase.summary());
        play(phase.name(), () -> phase.play(cluster, narrator));
      } else {
        played.add(new Played(phase.name(), Outcome.FAILED, "it was not run", new TreeMap<>()));
      }
    }
    end();
    narrator.awaits("the verdict");
    List<HistoryEvent> events = cluster.recorded();
    narrator.say("checking " + events.size() + " recorded events");
    Verdict verdict = withPromisesBroken(Checker.judge(new History(events)));
    return new Result(played, verdict, cluster.outages().leadershipsLost(events));
  }

  /** Before anything was played there is nothing to judge, and nothing to repair. */
  private void open() throws InterruptedException, SQLException {
    try {
      cluster.open();
    } catch (SQLException | RuntimeException | PhaseFailedException e) {
      List<String> ended =
          cluster.disturbances().any(NOTICED)
              ? cluster.disturbances().take().stream().map(cluster::processOf).toList()
              : List.of();
      String why =
          ended.isEmpty()
              ? "the demo cannot start: " + e.getMessage()
              : ended + " was killed from outside before the demo started: run the demo again";
      throw new CommandFailedException(ExitCode.FAILED, Failure.of(FailureCode.UNAVAILABLE, why));
    }
  }

  private Verdict withPromisesBroken(Verdict judged) {
    List<Violation> all = new ArrayList<>(judged.violations());
    all.addAll(promisesBroken);
    return new Verdict(
        judged.tokens(),
        judged.staleWritesAttempted(),
        judged.staleWritesAccepted(),
        judged.acknowledgedLost(),
        judged.overlaps(),
        all);
  }

  /** What is played; returns its figures. */
  private interface Act {
    SortedMap<String, Figure> play()
        throws PhaseFailedException, InterruptedException, SQLException;
  }

  private void play(String name, Act act) throws InterruptedException, SQLException {
    try {
      played.add(new Played(name, Outcome.OK, "", playUndisturbed(name, act)));
    } catch (PhaseFailedException e) {
      halfDone = true;
      Outcome outcome = e.rule().isPresent() ? Outcome.FAILED : Outcome.NOTHING;
      String why = String.valueOf(e.getMessage());
      narrator.say((e.rule().isPresent() ? "FAILED: " : "inconclusive: ") + why);
      e.rule().ifPresent(rule -> promisesBroken.add(new Violation(rule, name + ": " + why)));
      played.add(new Played(name, outcome, why, new TreeMap<>()));
    }
  }

  /** What fails because somebody else has ended a process is played again. */
  private SortedMap<String, Figure> playUndisturbed(String name, Act act)
      throws PhaseFailedException, InterruptedException, SQLException {
    for (int attempt = 1; ; attempt++) {
      try {
        new ProcessRepair(cluster, narrator).afterDisturbance(halfDone);
        halfDone = false;
        return act.play();
      } catch (PhaseFailedException | SQLException | RuntimeException e) {
        cluster.requireFolder();
        if (!cluster.disturbances().any(NOTICED)) {
          throw e;
        }
        if (attempt == ATTEMPTS) {
          throw PhaseFailedException.showsNothing(
              "it was interrupted " + ATTEMPTS + " times: " + e.getMessage());
        }
        halfDone = true;
        narrator.say(name + " was interrupted (" + e.getMessage() + "); running it again");
      }
    }
  }

  /**
   * Ends the contenders and reads the storages, which all is judged by. It is told as a phase if
   * something goes wrong.
   */
  private void end() throws InterruptedException, SQLException {
    boolean[] read = new boolean[1];
    play(
        END,
        () -> {
          Optional<PhaseFailedException> unended = cluster.endContenders();
          cluster.readStorages();
          read[0] = true;
          if (unended.isPresent()) {
            throw unended.get();
          }
          return new TreeMap<>();
        });
    Played end = played.get(played.size() - 1);
    if (!read[0]) {
      throw new CommandFailedException(
          ExitCode.FAILED,
          Failure.of(FailureCode.UNAVAILABLE, "the stores cannot be read: " + end.why()));
    }
    if (end.outcome() == Outcome.OK) {
      played.remove(end);
    }
  }
}
