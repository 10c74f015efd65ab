package dev.incumbent.client;

import dev.incumbent.core.session.ClientEvent;
import dev.incumbent.election.HealthCheck;
import dev.incumbent.spi.Secrets;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Runs a candidate's health checks, each on its own thread. Checks are never interrupted (C-4); the
 * protocol does not start one until the previous one has returned.
 *
 * <p>Threading: only the protocol thread calls {@link #run}.
 */
final class HealthChecks {
  private final long candidacy;
  private final HealthCheck check;
  private final Consumer<ClientEvent> tell;
  private final SlowCallbacks slow;
  private final String name;
  private final TaskExecutor executor;

  HealthChecks(String name, HealthCheck check, LeadershipRun.CandidacyResources resources) {
    this.name = name;
    this.check = check;
    candidacy = resources.id();
    tell = resources.tell();
    slow = resources.slow();
    executor = resources.threads();
  }

  /** Runs a check, and reports its result to the protocol. */
  void run(long number) {
    executor.execute(
        "incumbent-check-" + name,
        () -> tell.accept(new ClientEvent.Checked(candidacy, number, failure())));
  }

  private Optional<String> failure() {
    long running = slow.begin("the health check of " + name);
    try {
      check.check();
      return Optional.empty();
    } catch (Throwable t) {
      String message = t.getMessage();
      return Optional.of(
          Secrets.mask(message == null || message.isBlank() ? t.toString() : message));
    } finally {
      slow.end(running);
    }
  }
}
