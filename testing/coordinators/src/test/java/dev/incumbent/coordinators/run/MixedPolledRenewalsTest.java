package dev.incumbent.coordinators.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Freshness;
import dev.incumbent.kit.coordinator.QuiescenceProbe;
import dev.incumbent.testing.Leading;
import dev.incumbent.testing.MysqlServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** On MariaDB, the last release follows a holder of this version that shares renewals. */
@Tag("mariadb")
@Timeout(900)
@EnabledOnOs(OS.LINUX)
final class MixedPolledRenewalsTest {
  private static final ElectionName NIGHTLY = new ElectionName("nightly");
  private static final Duration TTL = Duration.ofSeconds(6);
  private static final String DRIVER = "mariadb-java-client.jar";

  @TempDir Path folder;

  private final List<Replica> replicas = new ArrayList<>();
  private Path released;
  private MysqlServer server;
  private Coordinator observer;
  private QuiescenceProbe probe;
  private JobLog jobs;

  @BeforeAll
  static void buildReleasedJar() throws Exception {
    ReleasedJar.path();
  }

  @BeforeEach
  void start() throws Exception {
    released = Files.copy(ReleasedJar.path(), folder.resolve("incumbent.jar"));
    Files.copy(RunnableJar.JAR.resolveSibling(DRIVER), folder.resolve(DRIVER));
    server = MysqlServer.mariadb();
    observer = Leading.connect(server.url());
    probe = new QuiescenceProbe(observer, TTL.dividedBy(5), Duration.ofMinutes(2));
    jobs = new JobLog(folder);
  }

  @AfterEach
  void stop() {
    replicas.forEach(Replica::close);
    observer.close();
    server.stop();
  }

  private Replica start(Path jar, String name, String... options) throws Exception {
    Replica replica = Replica.start(jar, jobs, name, server, options);
    replicas.add(replica);
    return replica;
  }

  private Replica quiescentHolder(String name) throws Exception {
    Replica holder = start(RunnableJar.JAR, name, "--shared-renewals");
    holder.awaitSaid("leads 'nightly'");
    probe.await(NIGHTLY);
    return holder;
  }

  /** Runs a command of the release. */
  private RunnableJar.Answer old(String... words) throws Exception {
    List<String> arguments =
        new ArrayList<>(List.of("--timeout", "60s", "--coordinator", server.url()));
    arguments.addAll(List.of(words));
    return RunnableJar.run(released, folder, List.of(), arguments);
  }

  private boolean hasStandby() {
    return observer.elections().find(NIGHTLY, Freshness.LINEARIZABLE).join().value().stream()
        .anyMatch(it -> !it.view().queue().isEmpty());
  }

  /** A standby that ignored the heartbeat would wait for the stored TTL of ten minutes. */
  @Test
  void s2_itsStandbyWaitsForTheHeartbeatsAndTakesOverAfterACrash() throws Exception {
    for (int i = 0; i < 2; i++) {
      Replica standby = crashAHolder(i);
      standby.signal("TERM");
      standby.process().waitFor();
    }
    jobs.assertOneAtATime();
  }

  /** Returns its successor. */
  private Replica crashAHolder(int number) throws Exception {
    Replica holder = quiescentHolder("new-" + number);
    Replica standby = start(released, "old-" + number);
    JobLog.await(this::hasStandby, standby::said);
    probe.await(NIGHTLY);
    long index = probe.index(NIGHTLY);
    Thread.sleep(TTL.multipliedBy(2).toMillis());
    assertThat(probe.index(NIGHTLY)).as("at most one periodic rewrite").isLessThan(index + 2);
    assertThat(standby.said()).doesNotContain("leads 'nightly'");

    holder.signal("KILL");

    jobs.awaitTakeoverFrom(holder);
    return standby;
  }

  @Test
  void l6_itsCommandsTellALiveHolderFromADeadOneAndRevokeIt() throws Exception {
    Replica holder = quiescentHolder("new");
    Thread.sleep(TTL.toMillis()); // The record's own timestamp is then overdue.
    assertThat(old("list").text())
        .contains("led by new")
        .doesNotContain("overdue", "incumbent-heartbeat");
    assertThat(old("check", "nightly", "--token", "1").exitCode()).isZero();

    assertThat(old("revoke", "nightly", "--token", "1").exitCode()).isZero();
    holder.awaitSaid("with token 2");
    probe.await(NIGHTLY);

    holder.signal("KILL");
    Thread.sleep(TTL.multipliedBy(2).toMillis());
    assertThat(old("list").text()).contains("overdue");
    assertThat(old("check", "nightly", "--token", "2").exitCode()).isOne();
  }
}
