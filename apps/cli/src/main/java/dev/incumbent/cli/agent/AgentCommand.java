package dev.incumbent.cli.agent;

import dev.incumbent.cli.DurationConverter;
import dev.incumbent.cli.ExitCode;
import dev.incumbent.cli.GlobalOptions;
import dev.incumbent.cli.http.ApiOptions;
import dev.incumbent.cli.http.ApiServer;
import dev.incumbent.cli.run.Signals;
import dev.incumbent.client.Daemon;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.CoordinatorHealth;
import dev.incumbent.lease.LeaseTimings;
import dev.incumbent.spi.Coordinators;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code agent}: serves the HTTP API until it receives a termination signal. */
@Command(
    name = "agent",
    description = "Serves elections and jobs over HTTP, for applications in any language.",
    footer = "Guide: docs/guides/other-languages.md%nAPI: docs/reference/agent.md")
public final class AgentCommand implements Callable<Integer> {
  private static final int MAX_CANDIDACIES = 10_000;
  private static final int SWEEPS_PER_TIMEOUT = 20;
  private static final Duration NOTABLE_OUTAGE = Duration.ofSeconds(2);
  private static final long OUTAGE_REPEAT_NANOS = TimeUnit.SECONDS.toNanos(30);

  @Mixin private final ApiOptions http = new ApiOptions();

  @Option(
      names = "--ttl",
      paramLabel = "D",
      converter = DurationConverter.class,
      description =
          "The session's time to live. An application must call about this often to keep its "
              + "candidacy. Default: the coordinator's, usually 5s.")
  private @Nullable Duration ttl;

  @Option(
      names = "--fence",
      paramLabel = "NAME=URI",
      description =
          "Let applications ask for this fence by NAME. Repeatable. The URI is that of "
              + "'run --fence'. A JDBC fence's database also holds their jobs.")
  private List<String> fences = List.of();

  @Option(
      names = "--grace",
      paramLabel = "D",
      converter = DurationConverter.class,
      description =
          "After SIGTERM, or a job's cancellation or timeout, wait this long for the application "
              + "to confirm that its work has stopped. Default: 10s.")
  private Duration grace = Duration.ofSeconds(10);

  @Option(
      names = "--max-candidacies",
      paramLabel = "N",
      description = "Reject campaigns beyond this number. Maximum: 10000. Default: 2000.")
  private int maxCandidacies = 2_000;

  @Option(
      names = "--secondary",
      description =
          "Start a job's run only if no other replica has after a delay of up to 2s. Elections "
              + "are not affected.")
  private boolean secondary;

  private final GlobalOptions options;
  private OptionalLong outageLoggedNanos = OptionalLong.empty();

  public AgentCommand(GlobalOptions options) {
    this.options = options;
  }

  @Override
  public Integer call() throws InterruptedException {
    if (maxCandidacies < 1 || maxCandidacies > MAX_CANDIDACIES) {
      throw new IllegalArgumentException(
          "--max-candidacies " + maxCandidacies + " is out of range: expected 1 to 10000");
    }
    AgentFences named = AgentFences.parse(fences, options, secondary);
    LeaseTimings timings =
        LeaseTimings.ofTtl(
            Objects.requireNonNullElseGet(
                ttl, () -> Coordinators.defaultTtl(options.coordinatorUri())));
    Duration timeout = options.givenTimeout().orElse(GlobalOptions.DEFAULT_TIMEOUT);
    // Two connections for each candidacy, because a call can overlap its long poll.
    try (ApiServer server = http.bind(2 * maxCandidacies + 2 * LeaderLookups.MAX_REQUESTS);
        Coordinator coordinator = options.connect(Optional.of(timeout), timings)) {
      AgentContext agent = AgentContext.of(coordinator, timings, grace, options.output());
      serve(server, agent, new AgentCandidacies(agent, named, maxCandidacies));
    }
    return ExitCode.DONE;
  }

  private void serve(ApiServer server, AgentContext agent, AgentCandidacies candidacies)
      throws InterruptedException {
    LeaderLookups leaders = new LeaderLookups(agent);
    Runnable sweep =
        () -> {
          candidacies.sweep();
          leaders.sweep();
          logOutage(agent);
        };
    long period = agent.timeoutNanos() / SWEEPS_PER_TIMEOUT;
    var unused =
        agent
            .timer()
            .scheduleWithFixedDelay(Daemon.lasting(sweep), period, period, TimeUnit.NANOSECONDS);
    CountDownLatch terminated = new CountDownLatch(1);
    Signals.install(signal -> terminated.countDown());
    server.start(new AgentRoutes(agent, candidacies, leaders).endpoints(), agent.output()::redact);
    agent.output().note("the agent is listening on " + http.url());
    terminated.await();
    candidacies.shutDown(grace);
  }

  /** Logs an outage's start, its current cause at intervals, and its end. */
  private void logOutage(AgentContext agent) {
    CoordinatorHealth health = agent.coordinator().health();
    long nowNanos = System.nanoTime();
    if (health.state() == CoordinatorHealth.State.AVAILABLE) {
      outageLoggedNanos.ifPresent(it -> agent.output().warn("the coordinator is available again"));
      outageLoggedNanos = OptionalLong.empty();
    } else if (health.state() != CoordinatorHealth.State.CLOSED
        && health.since().compareTo(NOTABLE_OUTAGE) > 0
        && outageLoggedNanos.stream().allMatch(it -> nowNanos - it > OUTAGE_REPEAT_NANOS)) {
      outageLoggedNanos = OptionalLong.of(nowNanos);
      String why = health.why().replaceAll("[\\p{Cc}\\s]+", " ");
      agent.output().warn("the coordinator is unavailable: " + why);
    }
  }
}
