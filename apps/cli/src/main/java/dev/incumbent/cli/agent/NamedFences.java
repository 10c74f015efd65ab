package dev.incumbent.cli.agent;

import dev.incumbent.agent.AgentFences;
import dev.incumbent.cli.CommandFailedException;
import dev.incumbent.cli.GlobalOptions;
import dev.incumbent.cli.fence.FenceLocation;
import dev.incumbent.cli.fence.FencedJobs;
import dev.incumbent.cli.run.RunFences;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.error.FailureCode;
import dev.incumbent.jobs.Jobs;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/**
 * The fences of {@code --fence}, by name. Thread-safe.
 *
 * @param jobs configures the jobs in their databases
 * @param proven the URIs that have worked in this process
 */
record NamedFences(
    Map<String, String> uris,
    GlobalOptions options,
    UnaryOperator<Jobs.Builder> jobs,
    Set<String> proven)
    implements AgentFences {
  /** Opens each fence once, which checks its URI without contacting its store. */
  static NamedFences parse(
      List<String> fences, GlobalOptions options, UnaryOperator<Jobs.Builder> jobs) {
    Map<String, String> uris = new TreeMap<>();
    for (String fence : fences) {
      String[] pair = fence.split("=", 2);
      if (pair.length != 2 || !pair[0].matches("[\\w.-]+") || uris.put(pair[0], pair[1]) != null) {
        throw new IllegalArgumentException(
            "--fence is invalid: expected NAME=URI, with a unique name of letters, digits, '.', '_'"
                + " or '-'");
      }
      RunFences.open(List.of(pair[1]), new ElectionName("agent"), options).close();
    }
    return new NamedFences(uris, options, jobs, ConcurrentHashMap.newKeySet());
  }

  @Override
  public Supplier<Opened> opener(List<String> names, ElectionName election) {
    List<String> chosen = names.stream().map(this::uri).toList();
    Duration patience = options.givenTimeout().orElse(GlobalOptions.DEFAULT_TIMEOUT);
    return () -> RunFences.open(chosen, election, options, patience, proven);
  }

  @Override
  public String jobDatabase(Optional<String> named, boolean transactional) {
    List<String> all =
        uris.keySet().stream().filter(it -> FencedJobs.accepts(location(it))).toList();
    if (all.isEmpty()) {
      throw new IllegalArgumentException(
          "the agent has no database for jobs: start it with --fence NAME=JDBC_URL, without a scope");
    }
    String name = named.orElse(all.size() == 1 ? all.getFirst() : "");
    if (!all.contains(name)) {
      throw new IllegalArgumentException("database is missing or unknown: expected one of " + all);
    }
    if (transactional && !location(name).isPostgres()) {
      throw new IllegalArgumentException(
          "transactional jobs require PostgreSQL: remove transactional, and use the run's idempotency key");
    }
    return name;
  }

  @Override
  public Database openJobs(String name, Coordinator coordinator) {
    return FencedJobs.open(location(name), coordinator, options, jobs);
  }

  @Override
  public boolean isOutage(Exception e) {
    return e instanceof CommandFailedException failed
        && failed.failure().code() == FailureCode.UNAVAILABLE;
  }

  private FenceLocation location(String name) {
    return FenceLocation.of(uri(name));
  }

  private String uri(String name) {
    String uri = uris.get(name);
    if (uri == null) {
      // The name is not repeated, because a mistaken URI could contain a password.
      throw new IllegalArgumentException(
          "fences names an unknown fence: expected one of %s, which the agent's --fence options define"
              .formatted(uris.keySet()));
    }
    return uri;
  }
}
