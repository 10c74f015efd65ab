package dev.incumbent.coordinators.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Freshness;
import dev.incumbent.kit.coordinator.QuiescenceProbe;
import dev.incumbent.testing.Leading;
import dev.incumbent.testing.PostgresServer;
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
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Releases beside {@code run --shared-renewals}: 0.10.0 knows no heartbeats, and 0.11.0 does. */
@Tag("postgresql")
@Timeout(900)
@EnabledOnOs(OS.LINUX)
final class MixedQuiescentTest {
  private static final ElectionName NIGHTLY = new ElectionName("nightly");
  private static final Duration RENEWAL = Duration.ofMillis(1_200);
  private static Path released;

  @TempDir Path folder;

  private final List<Replica> replicas = new ArrayList<>();
  private PostgresServer server;
  private Coordinator observer;
  private QuiescenceProbe probe;
  private JobLog jobs;

  @BeforeAll
  static void buildReleasedJars() throws Exception {
    ReleasedJar.buildFrom(ReleasedJar.V0_10);
    released = ReleasedJar.V0_10.path();
  }

  @BeforeEach
  void start() throws Exception {
    server = PostgresServer.begin();
    observer = Leading.connect(server.url());
    probe = new QuiescenceProbe(observer, RENEWAL, Duration.ofMinutes(2));
    jobs = new JobLog(folder);
  }

  @AfterEach
  void stop() throws Exception {
    replicas.forEach(Replica::close);
    observer.close();
    server.stop();
  }

  private Replica start(Path jar, String name, String... options) throws Exception {
    Replica replica = Replica.start(jar, jobs, name, server, options);
    replicas.add(replica);
    return replica;
  }

  private Replica quiescentHolder(Path jar, String name) throws Exception {
    Replica holder = start(jar, name, "--shared-renewals");
    holder.awaitSaid("leads 'nightly'");
    probe.await(NIGHTLY);
    return holder;
  }

  /** Runs a command of the earlier release. */
  private String old(String... words) throws Exception {
    List<String> arguments =
        new ArrayList<>(List.of("--timeout", "60s", "--coordinator", server.url()));
    arguments.addAll(List.of(words));
    RunnableJar.Answer answer = RunnableJar.run(released, folder, List.of(), arguments);
    assertThat(answer.exitCode()).as(answer.text()).isZero();
    return answer.text();
  }

  @Test
  void s2_earlierReleaseRespectsAndWakesQuiescentRecords() throws Exception {
    Replica first = quiescentHolder(RunnableJar.JAR, "new-1");
    assertThat(old("list"))
        .contains("led by new-1")
        .doesNotContain("overdue", "incumbent-heartbeat");

    // A standby of that release keeps the record active, so a crash costs it only the real TTL.
    Replica second = start(released, "old-1");
    JobLog.await(() -> isQueued("old-1"), second::said);
    long index = probe.index(NIGHTLY);
    JobLog.await(() -> probe.index(NIGHTLY) > index + 10, first::said);
    assertThat(jobs.awaitLeader(replicas)).isEqualTo(first);
    first.signal("KILL");
    jobs.awaitTakeoverFrom(first);
    second.signal("TERM");

    // Its revocation reaches a holder that no longer writes the record.
    Replica third = quiescentHolder(RunnableJar.JAR, "new-2");
    old("revoke", "nightly", "--token", "3");
    third.awaitSaid("with token 4");
    probe.await(NIGHTLY);

    // It would wait ten minutes for a crashed holder, unless an operator confirms the death.
    third.signal("KILL");
    Replica fourth = start(released, "old-2");
    JobLog.await(() -> isQueued("old-2"), fourth::said);
    Thread.sleep(RENEWAL.multipliedBy(10).toMillis()); // Two of the holder's real TTLs.
    assertThat(fourth.said()).doesNotContain("leads 'nightly'");
    old("confirm-dead", "nightly", "--token", "4");
    jobs.awaitTakeoverFrom(third);
    jobs.assertOneAtATime();
  }

  /** A successor that ignored the heartbeat would wait for the stored TTL of ten minutes. */
  @ParameterizedTest
  @EnumSource(from = "V0_11")
  void s2_thisVersionAndAReleaseFollowEachOthersHeartbeats(ReleasedJar release) throws Exception {
    Replica holder = quiescentHolder(release.path(), "old-1");
    for (Path jar : List.of(RunnableJar.JAR, release.path(), RunnableJar.JAR)) {
      String name = "successor-" + replicas.size();
      Replica standby = start(jar, name, "--shared-renewals");
      JobLog.await(() -> isQueued(name), standby::said);
      probe.await(NIGHTLY);
      Thread.sleep(RENEWAL.multipliedBy(10).toMillis()); // Two of the holder's real TTLs.
      assertThat(standby.said()).doesNotContain("leads 'nightly'");

      holder.signal("KILL");

      jobs.awaitTakeoverFrom(holder);
      holder = standby;
    }
    jobs.assertOneAtATime();
  }

  private boolean isQueued(String candidate) {
    return observer.elections().find(NIGHTLY, Freshness.LINEARIZABLE).join().value().stream()
        .flatMap(it -> it.view().queue().stream())
        .anyMatch(it -> it.candidate().value().equals(candidate));
  }
}
