package dev.incumbent.cli.run;

import dev.incumbent.cli.CommandFailedException;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Conditions;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.CoordinatorHealth;
import dev.incumbent.election.ElectionEvent;
import dev.incumbent.election.ElectionObserver;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.Freshness;
import dev.incumbent.election.Preference;
import dev.incumbent.error.FailureCode;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.internal.PreferenceWait;
import dev.incumbent.output.Output;
import dev.incumbent.threads.internal.Daemon;
import dev.incumbent.threads.internal.ThreadStarts;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Reports what {@code run} is waiting for: one line for another leader, and for a missing
 * coordinator one line at first and then one per minute. Schedulers mail every line.
 *
 * <p>Polls on its own thread until it is closed. Other methods can be called from any thread.
 */
final class WaitNotices implements ElectionObserver, AutoCloseable {
  private static final long POLL_MILLIS = 200;

  /** The shortest outage to report. Shorter ones are failovers or reconnections. */
  private static final Duration NOTABLE = Duration.ofSeconds(10);

  /**
   * The shortest outage to report if every address refuses connections. Shorter ones are restarts.
   */
  private static final Duration NOTABLE_REFUSAL = Duration.ofSeconds(2);

  /** The shortest outage to report before the first response. Startup is slow on a busy machine. */
  private static final Duration NOTABLE_SILENCE = Duration.ofSeconds(30);

  private static final Duration DENIED_LOGIN = Duration.ofSeconds(1);

  /** Longer than for a login: during a failover a database is read-only for a moment. */
  private static final Duration DENIED_CALLS = Duration.ofSeconds(20);

  private static final Duration REPEATED = Duration.ofMinutes(1);

  /**
   * How many polls to wait before reporting a leader with this candidate's name. It may be this
   * process, which has not been notified yet.
   */
  private static final int SAME_NAME_POLLS = 5;

  private final RunConfig config;
  private final Coordinator coordinator;
  private final LeaderCommand job;
  private final Listener listener;
  private final Output output;
  private final Thread thread = Daemon.thread("incumbent-run-notices", this::watch);

  private Optional<Leader> leader = Optional.empty();
  private int polls;
  private boolean loggedLeader;
  private boolean loggedSkip;

  private boolean served;
  private long deniedMillis;

  /** Counted in polls, so that a pause of this process is not taken for an outage. */
  private Duration outage = Duration.ZERO;

  private long waitsNanos = System.nanoTime();
  private OptionalLong loggedOutageNanos = OptionalLong.empty();

  private record Leader(CandidateName name, FencingToken token) {
    @Override
    public String toString() {
      return "'" + name + "' leads with token " + token;
    }
  }

  /** Receives the events that can end the wait. */
  interface Listener {
    /** The election has no leader, so its command may have completed. */
    void vacant();

    /** The coordinator or a fence is unusable, and waiting longer is pointless or unwanted. */
    void gaveUp(CommandFailedException why);
  }

  WaitNotices(
      RunConfig config,
      Coordinator coordinator,
      LeaderCommand job,
      Output output,
      Listener listener) {
    this.config = config;
    this.coordinator = coordinator;
    this.job = job;
    this.output = output;
    this.listener = listener;
  }

  void begin() {
    ThreadStarts.soon(thread::start);
  }

  /** Logs why there is nothing to run, unless the waiting message has already explained it. */
  synchronized void settled(CompletedRuns.Settled settled) {
    if (!settled.completed()) {
      // Skipping a run that was due is a warning, which --quiet also prints.
      if (!loggedSkip) {
        output.warn(settled.why());
      }
      loggedSkip = true;
    } else if (!loggedLeader && !settled.why().isEmpty()) {
      loggedLeader = true;
      output.note(settled.why());
    }
  }

  @Override
  public void resync(ElectionEvent.Position at, List<ElectionView> views) {
    Optional<ElectionView.Holder> holder =
        views.stream().flatMap(view -> view.holder().stream()).findFirst();
    leads(holder.map(it -> new Leader(it.candidate(), it.token())));
  }

  @Override
  public void event(ElectionEvent event) {
    switch (event.kind()) {
      case GRANTED -> leads(event.token().map(token -> new Leader(event.candidate(), token)));
      case ENDED -> {
        leads(Optional.empty());
        if (event.reason().equals(Optional.of(EndReason.PROMOTION_FAILED))
            && event.candidate().equals(config.candidate())) {
          checkMissingFence();
        }
      }
      case PROMOTED -> config.fences().reset();
      default -> {}
    }
  }

  /** A job exits, so that its scheduler reports it. A service waits for {@code fence retire}. */
  private void checkMissingFence() {
    if (config.isScheduled()) {
      var _ =
          coordinator
              .elections()
              .find(config.election(), Freshness.LINEARIZABLE)
              .thenApply(read -> read.value().flatMap(it -> findLackingFence(it.view())))
              .thenAccept(failure -> failure.ifPresent(listener::gaveUp));
    }
  }

  private Optional<CommandFailedException> findLackingFence(ElectionView view) {
    Conditions.Inherited inherited = view.conditions().inherited();
    Stream<String> known = inherited.known().stream().flatMap(it -> it.fences().stream());
    return config.fences().findLacking(Stream.concat(known, inherited.mergedFences().stream()));
  }

  private void leads(Optional<Leader> now) {
    synchronized (this) {
      leader = now;
      polls = 0;
    }
    checkLeader();
    if (now.isEmpty()) {
      listener.vacant();
    }
  }

  private void watch() {
    try {
      while (true) {
        TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
        CoordinatorHealth health = coordinator.health();
        checkDenial(health);
        config.fences().findFinalFailure().ifPresent(listener::gaveUp);
        checkCoordinator(health, System.nanoTime());
        if (health.state() == CoordinatorHealth.State.AVAILABLE) {
          // In an outage the last known leader may be this process, which has stopped.
          checkLeader();
        }
      }
    } catch (InterruptedException _) {
      // Closed.
    }
  }

  private synchronized void checkLeader() {
    if (job.isAnnounced()) {
      loggedLeader = false;
      polls = 0;
    } else if (!job.hasTurn() && leader.isPresent() && !loggedLeader) {
      polls++;
      Leader it = leader.get();
      if (!it.name().equals(config.candidate()) || polls > SAME_NAME_POLLS) {
        loggedLeader = true;
        output.note(
            "waiting for '"
                + config.election()
                + "': "
                + it
                + (config.repetition().isLimited() ? "; nothing to run if it completes" : "")
                + config.campaign().preference().map(this::describeWait).orElse(""));
      }
    }
  }

  private String describeWait(Preference preference) {
    return "; this candidate "
        + PreferenceWait.describe(
            config.campaign().priority(), preference, "--prefer-after", "--prefer-interval");
  }

  /** If access is denied, a job exits so that its scheduler reports it. A service keeps trying. */
  private void checkDenial(CoordinatorHealth health) {
    if (job.hasTurn()) {
      deniedMillis = 0;
    } else if (health.problem() == CoordinatorHealth.Problem.DENIED) {
      deniedMillis += POLL_MILLIS;
      boolean login = health.state() == CoordinatorHealth.State.UNREACHABLE;
      Duration calls =
          config
              .patience()
              .writes()
              .filter(it -> it.compareTo(DENIED_CALLS) > 0)
              .orElse(DENIED_CALLS);
      if (config.isScheduled() && deniedMillis >= (login ? DENIED_LOGIN : calls).toMillis()) {
        listener.gaveUp(
            CommandFailedException.of(
                FailureCode.UNAVAILABLE,
                "'" + config.election() + "' was not run: " + health.why()));
      }
    }
  }

  private void checkCoordinator(CoordinatorHealth health, long now) {
    if (job.hasTurn()) {
      waitsNanos = now;
    }
    if (health.state() == CoordinatorHealth.State.AVAILABLE) {
      if (loggedOutageNanos.isPresent()) {
        output.note("the coordinator is available again");
      }
      loggedOutageNanos = OptionalLong.empty();
      served = true;
      outage = Duration.ZERO;
      waitsNanos = now;
      return;
    }
    outage = outage.plusMillis(POLL_MILLIS);
    if (isNotable(health, now)) {
      boolean first = loggedOutageNanos.isEmpty();
      long minutes = Math.max(1, outage.toMinutes());
      loggedOutageNanos = OptionalLong.of(now);
      output.warn(
          "no coordinator "
              + (first ? "is available" : "has been available for " + minutes + " min")
              + ": "
              + health.why());
    }
    config
        .patience()
        .coordinator()
        .filter(bound -> now - waitsNanos > bound.toNanos())
        .ifPresent(bound -> listener.gaveUp(gaveUp(bound, health)));
  }

  private boolean isNotable(CoordinatorHealth health, long now) {
    if (loggedOutageNanos.isPresent()) {
      return now - loggedOutageNanos.getAsLong() >= REPEATED.toNanos();
    }
    if (health.why().equals(CoordinatorHealth.NOT_TRIED)) {
      return false;
    }
    boolean refused = health.state() == CoordinatorHealth.State.UNREACHABLE;
    Duration notable = served ? NOTABLE : NOTABLE_SILENCE;
    return outage.compareTo(refused ? NOTABLE_REFUSAL : notable) > 0;
  }

  private static CommandFailedException gaveUp(Duration bound, CoordinatorHealth health) {
    return CommandFailedException.of(
        FailureCode.UNAVAILABLE,
        "no coordinator became available within " + bound.toMillis() + " ms: " + health.why());
  }

  @Override
  public void close() {
    thread.interrupt();
  }
}
