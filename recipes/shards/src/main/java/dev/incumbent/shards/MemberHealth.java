package dev.incumbent.shards;

import dev.incumbent.election.HealthCheck;
import dev.incumbent.election.HealthConfig;
import dev.incumbent.internal.ServiceErrors;
import dev.incumbent.threads.internal.Daemon;
import java.lang.System.Logger.Level;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Runs the application's health check once a period for a whole member, by the rules of {@link
 * HealthConfig}. The member's candidacies cannot: there is one for each shard, and that for a slot
 * finishes when a check fails.
 *
 * <p>Threads: {@link #findProblem} by any thread, the rest on the member's loop.
 */
final class MemberHealth {
  private final String group;
  private final ShardHost host;
  private Optional<HealthConfig> config = Optional.empty();
  private volatile Optional<String> problem = Optional.empty();
  private CompletableFuture<Optional<String>> running =
      CompletableFuture.completedFuture(Optional.empty());
  private boolean isFit;
  private long holdNanos;
  private int passes;
  private int failures;
  private long healthyNanos;
  private long dueNanos;

  MemberHealth(String group, ShardHost host) {
    this.group = group;
    this.host = host;
  }

  /** The member is unfit until checks have passed. Does nothing if they already run. */
  void start() {
    if (config.isEmpty()) {
      config = host.findHealthConfig();
      isFit = false;
      holdNanos = 0;
      passes = 0;
      dueNanos = host.nanos();
    }
  }

  void stop() {
    config = Optional.empty();
    problem = Optional.empty();
  }

  boolean isUnfit() {
    return config.isPresent() && !isFit;
  }

  Optional<String> findProblem() {
    return problem;
  }

  /** Starts a check if one is due. One that is still running counts as another failure. */
  void step(long nowNanos) {
    HealthConfig health = config.orElse(null);
    if (health == null || nowNanos - dueNanos < 0) {
      return;
    }
    dueNanos = nowNanos + health.period().toNanos();
    host.later(health.period().toNanos(), () -> {});
    CompletableFuture<Optional<String>> result = new CompletableFuture<>();
    if (running.isDone()) {
      running =
          CompletableFuture.supplyAsync(
              () -> run(health.check()), it -> Daemon.start("incumbent-check-" + group, it));
      var _ = running.thenAccept(result::complete);
    }
    String late = "no response within " + health.timeout().toMillis() + " ms";
    host.later(health.timeout().toNanos(), () -> result.complete(Optional.of(late)));
    host.after(
        result,
        () -> result.join().ifPresentOrElse(it -> failed(health, it), () -> passed(health)));
  }

  private static Optional<String> run(HealthCheck check) {
    try {
      check.check();
      return Optional.empty();
    } catch (Throwable t) {
      return Optional.of(ServiceErrors.describe(t));
    }
  }

  private void passed(HealthConfig health) {
    failures = 0;
    if (!isFit && ++passes <= health.healthyAfter()) {
      healthyNanos = host.nanos();
    }
    if (passes >= health.healthyAfter() && host.nanos() - healthyNanos >= holdNanos) {
      isFit = true;
      holdNanos = health.hold().toNanos();
      problem = Optional.empty();
    }
  }

  private void failed(HealthConfig health, String why) {
    passes = 0;
    isFit &= ++failures < health.unhealthyAfter();
    if (isUnfit() && problem.isEmpty()) {
      problem =
          Optional.of(
              "This member of '%s' is unhealthy: %s. It owns no shards until its health check passes."
                  .formatted(group, why));
      host.log(Level.WARNING, problem.get());
    }
  }
}
