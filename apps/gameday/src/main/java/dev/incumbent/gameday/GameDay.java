package dev.incumbent.gameday;

import dev.incumbent.election.Coordinator;
import dev.incumbent.election.Observation;
import dev.incumbent.gameday.check.GameDayRules;
import dev.incumbent.gameday.check.Precondition;
import dev.incumbent.gameday.check.Preconditions;
import dev.incumbent.gameday.check.RuleResult;
import dev.incumbent.gameday.config.AbortCause;
import dev.incumbent.gameday.config.GameDayRefusedException;
import dev.incumbent.gameday.config.GamedayConfig;
import dev.incumbent.gameday.config.Slos;
import dev.incumbent.gameday.fault.NetworkCutter;
import dev.incumbent.gameday.fault.ProcessStopper;
import dev.incumbent.gameday.fault.UserCommand;
import dev.incumbent.gameday.observation.InitialState;
import dev.incumbent.gameday.observation.LeaseSampler;
import dev.incumbent.gameday.observation.Timeline;
import dev.incumbent.gameday.observation.TimelineEvent;
import dev.incumbent.gameday.scenario.GameDayContext;
import dev.incumbent.gameday.scenario.ScenarioRun;
import dev.incumbent.threads.internal.Daemon;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;

/**
 * Runs one scenario, observes it, rolls back its fault, and checks the rules.
 *
 * <p>It aborts on SIGINT, SIGTERM or SIGHUP, and as soon as an SLO is violated. Paused processes
 * are resumed and partitions are healed before the report is written, or by a separate process if
 * this one is killed.
 *
 * <p>{@link #play} blocks the calling thread, and may be called once per process.
 */
public final class GameDay {
  private static final Duration START_TIMEOUT = Duration.ofSeconds(10);

  private final GamedayConfig config;
  private final Coordinator coordinator;
  private final Plan plan;
  private final Timeline timeline;
  private final AbortSignal abort = new AbortSignal(Thread.currentThread());
  private final String run = HexFormat.of().toHexDigits(new SecureRandom().nextLong());

  /** The preconditions and steps of a scenario. */
  public record Plan(
      InitialState initial, ScenarioRun run, List<Precondition> checks, List<String> steps) {
    /** Whether a precondition failed, so that the scenario must not run. */
    public boolean isRefused() {
      return checks.stream().anyMatch(check -> !check.ok());
    }
  }

  /** Prepares a game day that passes each event to {@code listener}, which must not block. */
  public GameDay(
      GamedayConfig config, Coordinator coordinator, Plan plan, Consumer<TimelineEvent> listener) {
    this.config = config;
    this.coordinator = coordinator;
    this.plan = plan;
    this.timeline = new Timeline(listener);
  }

  /**
   * Checks the preconditions and lists the steps, without changing anything.
   *
   * @param runCheck whether to run the user's check too, if all other preconditions hold
   * @throws GameDayRefusedException if the election does not exist
   */
  public static Plan plan(GamedayConfig config, Coordinator coordinator, boolean runCheck)
      throws InterruptedException {
    Plan plan = plan(config, coordinator, List.of());
    if (!runCheck || plan.isRefused() || config.check().isEmpty()) {
      return plan;
    }
    RuleResult data = UserCommand.check(config, config.check().get());
    boolean passed = data.state() == RuleResult.State.HELD;
    // The leader may have changed while the check ran.
    return plan(config, coordinator, List.of(new Precondition("check", passed, data.detail())));
  }

  private static Plan plan(GamedayConfig config, Coordinator coordinator, List<Precondition> more) {
    InitialState initial = InitialState.of(coordinator, config.election());
    List<Precondition> checks =
        new ArrayList<>(Preconditions.of(initial, config.runner().version()));
    ScenarioRun run = ScenarioRun.of(config);
    checks.addAll(run.checks(initial));
    checks.addAll(more);
    List<String> steps = new ArrayList<>();
    if (checks.stream().allMatch(Precondition::ok)) {
      steps.addAll(run.plan(initial));
      Optional<String> check = config.check().map(UserCommand::abbreviate);
      check.ifPresent(it -> steps.add("repeat the check that must pass before the fault: " + it));
    }
    return new Plan(initial, run, checks, steps);
  }

  /** Runs the scenario, whose plan must not have been refused. */
  public GameDayReport play() throws InterruptedException {
    Instant startedAt = Instant.now();
    LeaseSampler leases = new LeaseSampler(coordinator, config.election(), timeline);
    Observation observation = coordinator.elections().observe(List.of(config.election()), timeline);
    try (ProcessStopper stopper = new ProcessStopper();
        NetworkCutter cutter = new NetworkCutter("incumbent-" + run)) {
      Runnable undoAll =
          () -> {
            stopper.resumeAll();
            var _ = cutter.heal();
          };
      Thread undo = Daemon.thread("incumbent-gameday-cleanup", undoAll);
      Runtime.getRuntime().addShutdownHook(undo);
      config.runner().onSignal(signal -> abort.abort(signal.name(), signal));
      GameDayContext context = new GameDayContext(config, plan.initial(), tools(stopper, cutter));
      SloWatch slos = new SloWatch(config.slos(), context, abort);
      List<Thread> helpers = List.of(thread(leases, "leases"), thread(slos, "slos"));
      runScenario(context);
      helpers.forEach(Thread::interrupt);
      return report(startedAt, context, leases);
    } finally {
      observation.close();
    }
  }

  private GameDayContext.Tools tools(ProcessStopper stopper, NetworkCutter cutter) {
    return new GameDayContext.Tools(
        coordinator, timeline, stopper, cutter, "incumbent.gameday/" + run);
  }

  private static Thread thread(Runnable task, String name) {
    Thread thread = Daemon.thread("incumbent-gameday-" + name, task);
    thread.start();
    return thread;
  }

  /** Runs the scenario, and rolls back any fault that is still active. */
  private void runScenario(GameDayContext context) {
    try {
      if (timeline.awaitKnown(START_TIMEOUT)) {
        plan.run().play(context);
        context.watchSuccessor();
        if (config.check().isPresent()) {
          context.rule(UserCommand.check(config, config.check().get()));
        }
      } else {
        abort.abort("the election could not be observed", AbortCause.UNOBSERVABLE);
      }
    } catch (InterruptedException _) {
      // The abort's reason is in the report.
    } catch (GameDayRefusedException e) {
      abort.abort(String.valueOf(e.getMessage()), AbortCause.STEP_FAILED);
    } catch (RuntimeException e) {
      // An abort can interrupt a call. Without an abort, this is a bug in the game day.
      if (abort.reason().isEmpty()) {
        throw e;
      }
    } finally {
      abort.finish();
      var _ = Thread.interrupted();
      undo(context);
    }
  }

  private void undo(GameDayContext context) {
    context
        .cutter()
        .heal()
        .ifPresent(dropped -> {
          String detail = "rolled back: partition healed; " + dropped + " packets were dropped";
          var _ = timeline.add(TimelineEvent.Kind.HEALED, "", 0, detail);
        });
    int resumed = context.stopper().resumeAll();
    if (resumed > 0) {
      timeline.leaderUp(plan.initial().holder().token().value());
      var _ =
          context.mark(
              TimelineEvent.Kind.HEALED,
              plan.initial().holder(),
              "rolled back: SIGCONT to " + resumed + " processes");
    }
    try {
      timeline
          .holding()
          .flatMap(_ -> context.holderNow())
          .ifPresent(holder -> context.probes().delete(context.writer(holder)));
    } catch (CompletionException _) {
      // After an abort, the cluster may have no quorum yet. The report names the key that is left.
    }
  }

  private GameDayReport report(Instant startedAt, GameDayContext context, LeaseSampler leases) {
    long end = System.nanoTime();
    List<TimelineEvent> events = timeline.events();
    List<Slos.Outcome> slos = addMeasurements(context, events, end);
    List<RuleResult> ruleResults = new ArrayList<>(GameDayRules.check(plan.initial(), events));
    ruleResults.addAll(context.ruleResults());
    return new GameDayReport(
        run,
        startedAt,
        config,
        plan.checks(),
        plan.steps(),
        new Timeline.Span(timeline.startNanos(), end),
        events,
        timeline.leaderless(),
        leases.ends(),
        ruleResults,
        context.measurements(),
        slos,
        context.proof(),
        abort.reason());
  }

  /** Adds the measurements common to all scenarios, and returns the SLO outcomes. */
  private List<Slos.Outcome> addMeasurements(
      GameDayContext context, List<TimelineEvent> events, long endNanos) {
    Duration leaderless = GameDayReport.longest(timeline.leaderless());
    Duration promotion = GameDayReport.longest(GameDayReport.promotions(events, endNanos));
    Duration unavailable = context.unavailable().worst();
    context.measure("longestLeaderless", leaderless.toNanos());
    context.measure("longestGrantToPromoted", promotion.toNanos());
    if (!unavailable.isZero()) {
      context.measure("longestWithoutAcknowledgedWrite", unavailable.toNanos());
    }
    return config.slos().outcomes(leaderless, promotion, unavailable);
  }
}
