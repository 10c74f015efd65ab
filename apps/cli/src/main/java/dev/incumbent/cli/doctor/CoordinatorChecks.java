package dev.incumbent.cli.doctor;

import dev.incumbent.cli.Waiting;
import dev.incumbent.cli.doctor.Finding.Check;
import dev.incumbent.cli.doctor.Finding.Grade;
import dev.incumbent.cli.server.OneCluster;
import dev.incumbent.election.BackendReport;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.Freshness;
import dev.incumbent.election.NodeReport;
import dev.incumbent.election.internal.CoordinatorWiring;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.error.IncumbentException;
import dev.incumbent.error.PermissionDeniedException;
import dev.incumbent.error.RejectedException;
import dev.incumbent.error.StoreDeniedException;
import dev.incumbent.monitor.health.ClusterSummary;
import dev.incumbent.monitor.health.TlsStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;

/** Checks a coordinator through its public port, up to the first failure that blocks the rest. */
final class CoordinatorChecks {
  private static final String PRIVILEGES =
      "Use the primary, and a user with the privileges listed in docs/coordinators.";

  private static final String LOAD = "Use the primary, and check its load and its rate limits.";

  private final Coordinator coordinator;
  private final TimingChecks timing;
  private final Duration timeout;
  private final Consumer<Finding> findings;
  private Optional<Duration> clockAhead = Optional.empty();

  CoordinatorChecks(
      Coordinator coordinator, TimingChecks timing, Duration timeout, Consumer<Finding> findings) {
    this.coordinator = coordinator;
    this.timing = timing;
    this.timeout = timeout;
    this.findings = findings;
  }

  /** How far this host's clock is ahead of the coordinator's, if a check has learned it. */
  Optional<Duration> clockAhead() {
    return clockAhead;
  }

  void checkCluster() throws InterruptedException {
    List<NodeReport> nodes = coordinator.nodes();
    List<String> silent =
        nodes.stream().filter(it -> it.view().isEmpty()).map(NodeReport::address).toList();
    String answers =
        "%s of %s nodes respond%s"
            .formatted(
                nodes.size() - silent.size(),
                nodes.size(),
                silent.isEmpty() ? "" : "; not responding: " + String.join(", ", silent));
    String remedy = "Check the addresses and the firewall, and start the missing nodes.";
    Optional<Failure> denial =
        nodes.stream()
            .flatMap(it -> it.failure().stream())
            .filter(it -> it.code() == FailureCode.REJECTED)
            .findFirst();
    if (denial.isPresent()) {
      findings.accept(Finding.ok(Check.REACHABLE, "a node responds"));
      findings.accept(
          Finding.fail(Check.LOGIN, denial.get().message(), "Check the credential file."));
      return;
    }
    if (silent.size() == nodes.size()) {
      findings.accept(Finding.fail(Check.REACHABLE, coordinator.health().why(), remedy));
      return;
    }
    if (nodes.stream().flatMap(it -> it.view().stream()).noneMatch(it -> it.quorum())) {
      findings.accept(noQuorum(ClusterSummary.of(nodes).orElseThrow(), answers, remedy));
      return;
    }
    findings.accept(
        silent.isEmpty()
            ? Finding.ok(Check.REACHABLE, answers)
            : Finding.warn(Check.REACHABLE, answers, remedy));
    findings.accept(
        Finding.ok(
            Check.LOGIN,
            nodes.stream()
                    .flatMap(it -> it.view().flatMap(TlsStatus::of).stream())
                    .anyMatch(TlsStatus::required)
                ? "the credential is accepted"
                : "this cluster requires none"));
    findings.accept(durability(CoordinatorWiring.of(coordinator).inspect()));
    checkElection().ifPresent(won -> clockAhead = won.clockAhead());
  }

  /** Replaces the earlier finding, which concerns only the first cluster that answered. */
  void checkOneCluster(String uri) throws InterruptedException {
    try {
      OneCluster.require(uri);
    } catch (RejectedException e) {
      findings.accept(Finding.fail(Check.REACHABLE, cause(e), ""));
    }
  }

  private static Finding noQuorum(ClusterSummary cluster, String answers, String remedy) {
    return cluster.isMajorityLost()
        ? Finding.fail(Check.REACHABLE, cluster.loss(), ClusterSummary.RECOVERY + ".")
        : Finding.fail(Check.REACHABLE, "no quorum: " + answers, remedy);
  }

  void checkStore(String label) throws InterruptedException {
    Instant before = Instant.now();
    BackendReport report;
    try {
      report = CoordinatorWiring.of(coordinator).inspect();
    } catch (StoreDeniedException e) {
      findings.accept(Finding.ok(Check.REACHABLE, label));
      findings.accept(
          Finding.fail(
              Check.LOGIN,
              cause(e),
              "Check the names in the URI, and the user's password or token and privileges."));
      return;
    } catch (RejectedException e) {
      // The store is unsuitable, and the message includes the remedy.
      findings.accept(Finding.fail(Check.REACHABLE, cause(e), ""));
      return;
    } catch (IncumbentException e) {
      findings.accept(
          Finding.fail(
              Check.REACHABLE,
              cause(e),
              "Check the URI, its TLS settings and the firewall, and that the server is running "
                  + "and accepts writes."));
      return;
    }
    clockAhead = report.clock().map(at -> TimingChecks.offset(before, at, Instant.now()));
    findings.accept(Finding.ok(Check.REACHABLE, label));
    findings.accept(Finding.ok(Check.LOGIN, "accepted"));
    findings.accept(durability(report));
    report.atomicity().map(CoordinatorChecks::atomicity).ifPresent(findings);
    String remedy = "End it, or raise the TTL: renewals get slower while it lasts.";
    report.oldSnapshot().map(it -> Finding.warn(Check.SNAPSHOT, it, remedy)).ifPresent(findings);
    checkElection();
  }

  private static Finding atomicity(BackendReport.Atomicity tested) {
    if (tested.atomic().isEmpty()) {
      return Finding.fail(
          Check.ATOMICITY,
          "could not be verified: " + tested.detail(),
          "Remove the cause, and run doctor again.");
    }
    return tested.atomic().get()
        ? Finding.ok(Check.ATOMICITY, tested.detail())
        : Finding.fail(
            Check.ATOMICITY,
            tested.detail(),
            "Upgrade or replace the server. It can elect two leaders, and cannot hold a fence.");
  }

  private static Finding durability(BackendReport report) {
    Grade grade =
        switch (report.durability()) {
          case DURABLE -> Grade.OK;
          case AT_RISK -> Grade.WARN;
          case UNKNOWN -> Grade.SKIP;
        };
    return new Finding(Check.DURABILITY, grade, report.detail(), report.remedy());
  }

  private Optional<ProbeElection.Won> checkElection() throws InterruptedException {
    ProbeElection probe = new ProbeElection(coordinator, timeout);
    Optional<ElectionView.Holder> other;
    try {
      Waiting.on(coordinator.elections().list("", "", 1, Freshness.LINEARIZABLE));
      other = probe.holder();
    } catch (CompletionException | IncumbentException e) {
      String ofStore = probe.isDenied() ? PRIVILEGES : "Remove that cause, and run doctor again.";
      findings.accept(
          Finding.fail(
              Check.READ,
              cause(e),
              isDenied(e) ? "Use a credential that has a permission." : ofStore));
      return Optional.empty();
    }
    findings.accept(Finding.ok(Check.READ, "listed the elections"));
    FailedPromotions.check(coordinator.elections()).ifPresent(findings);
    ProbeElection.Won won;
    try {
      won = probe.win(timeout.plusMillis(other.map(it -> 2 * it.ttlMillis()).orElse(0L)));
    } catch (CompletionException | IncumbentException e) {
      if (isDenied(e)) {
        String skipped = "not checked: this credential may not lead '" + ProbeElection.NAME + "'";
        findings.accept(new Finding(Check.WRITE, Grade.SKIP, skipped, ""));
        findings.accept(new Finding(Check.ROUND_TRIP, Grade.SKIP, skipped, ""));
      } else {
        findings.accept(Finding.fail(Check.WRITE, cause(e), probe.isDenied() ? PRIVILEGES : LOAD));
      }
      return Optional.empty();
    }
    probe.delete();
    findings.accept(Finding.ok(Check.WRITE, "won and released '" + ProbeElection.NAME + "'"));
    findings.accept(timing.roundTrip(won.reads(), won.changes()));
    return Optional.of(won);
  }

  private static boolean isDenied(Throwable thrown) {
    return thrown instanceof PermissionDeniedException
        || thrown.getCause() instanceof PermissionDeniedException;
  }

  private static String cause(Throwable thrown) {
    if (thrown instanceof CompletionException && thrown.getCause() != null) {
      return cause(thrown.getCause());
    }
    return thrown instanceof IncumbentException known
        ? known.failure().message()
        : thrown.toString();
  }
}
