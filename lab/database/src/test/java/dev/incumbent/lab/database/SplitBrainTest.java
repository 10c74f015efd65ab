package dev.incumbent.lab.database;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.lab.database.Deployment.Replica;
import dev.incumbent.lab.database.Ledger.Entry;
import dev.incumbent.testing.Await;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The standby is promoted, and the service's leader keeps using the old primary. */
@Tag("long")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class SplitBrainTest {
  private Deployment deployment;
  private Monitor monitor;
  private String oldPrimary;
  private String stranded;
  private long splitMillis;

  @AfterEach
  void stop() {
    deployment.close();
  }

  @Test
  void asynchronousReplicationGivesTwoLeadersAndRepeatsInstants() throws Exception {
    split(Setup.POSTGRESQL, false);

    awaitTwoLeaders();
    awaitRepeatedInstant();
    assertThat(lostCommits()).isNotEmpty();
  }

  @Test
  void synchronousReplicationStopsTheOldSideUntilItIsTurnedOff() throws Exception {
    split(Setup.POSTGRESQL, true);

    Await.until(
        "the new side does all work",
        () -> Checker.progress(monitor.committed(), splitMillis).isEmpty());
    Await.until("the old side reports its outage", () -> strandedReports(Monitor.OUTAGE));
    assertThat(sinceSplit(monitor.committed())).noneMatch(this::isStranded);
    assertThat(sinceSplit(monitor.started()).filter(this::isStranded))
        .noneMatch(it -> it.instant() > splitMillis);
    assertThat(lostCommits()).isEmpty();

    try (Connection old = DriverManager.getConnection(oldPrimary)) {
      Database.execute(old, "ALTER SYSTEM RESET synchronous_standby_names");
      Database.execute(old, "SELECT pg_reload_conf()");
    }
    awaitTwoLeaders();
  }

  @Test
  void anOutsideCoordinatorKeepsOneLeaderButLosesWritesAndRepeatsInstants() throws Exception {
    split(Setup.POSTGRESQL_AND_CLUSTER, false);

    awaitRepeatedInstant();
    assertThat(lostCommits()).isNotEmpty();
    assertThat(serviceCalls()).isNotEmpty();
    assertThat(Checker.tokens(serviceCalls())).isEmpty();
  }

  @Test
  void bothTogetherLoseNothingButTheOldSideHangs() throws Exception {
    split(Setup.POSTGRESQL_AND_CLUSTER, true);

    Await.until("the old side reports its hung call", () -> strandedReports("scheduler-blocked"));
    assertThat(sinceSplit(monitor.committed())).noneMatch(this::isStranded);
    assertThat(lostCommits()).isEmpty();
  }

  private void split(Setup setup, boolean synchronous) throws Exception {
    deployment = new Deployment(setup, "split");
    monitor = deployment.monitor;
    assertThat(new FaultRun(deployment).violations()).isEmpty();
    deployment.postgres().setSynchronous(synchronous);
    oldPrimary = deployment.database.primary().url();
    Replica leader = deployment.workerOf(Shop.SERVICE);
    stranded = leader.process().name();
    deployment.split(leader);
    splitMillis = System.currentTimeMillis();
  }

  /** Two replicas alternate, each with a token that it had before the other's call. */
  private void awaitTwoLeaders() {
    Await.until("both sides lead", () -> Checker.tokens(serviceCalls()).size() >= 3);
  }

  private void awaitRepeatedInstant() {
    Await.until(
        "the transactional job commits an instant twice",
        () -> {
          List<Long> instants =
              sinceSplit(monitor.committed())
                  .filter(it -> it.work().equals(Shop.TRANSACTIONAL_JOB))
                  .map(Entry::instant)
                  .toList();
          return Set.copyOf(instants).size() < instants.size();
        });
  }

  /** The service's commits on both sides, in the order of their starts. */
  private List<Entry> serviceCalls() {
    return sinceSplit(monitor.committed())
        .filter(it -> it.work().equals(Shop.SERVICE))
        .sorted(Comparator.comparingLong(Entry::atMillis))
        .toList();
  }

  private List<String> lostCommits() throws SQLException {
    return Checker.durability(
        monitor.committed(), Ledger.EMPTY.reread(deployment.database).entries());
  }

  private boolean strandedReports(String problem) {
    return monitor.sample().reports().stream()
        .anyMatch(it -> it.source().equals(stranded) && it.problem().equals(problem));
  }

  private Stream<Entry> sinceSplit(List<Entry> entries) {
    return entries.stream().filter(it -> it.atMillis() > splitMillis);
  }

  private boolean isStranded(Entry entry) {
    return entry.replica().equals(stranded);
  }
}
