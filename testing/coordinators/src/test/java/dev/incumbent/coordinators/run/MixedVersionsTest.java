package dev.incumbent.coordinators.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.testing.PostgresServer;
import java.io.IOException;
import java.nio.file.Path;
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

/** Replicas of the last release and of this version share an election in a store. */
@Tag("postgresql")
@Tag("ci")
@Timeout(900)
@EnabledOnOs(OS.LINUX)
final class MixedVersionsTest {
  @TempDir Path folder;

  private final List<Replica> replicas = new ArrayList<>();
  private PostgresServer server;
  private JobLog jobs;

  @BeforeAll
  static void buildReleasedJar() throws Exception {
    ReleasedJar.path();
  }

  @BeforeEach
  void start() throws Exception {
    server = PostgresServer.begin();
    jobs = new JobLog(folder);
  }

  @AfterEach
  void stop() throws Exception {
    replicas.forEach(Replica::close);
    if (server != null) {
      server.stop();
    }
  }

  private Replica start(Path jar, String name) throws IOException {
    Replica replica = Replica.start(jar, jobs, name, server);
    replicas.add(replica);
    return replica;
  }

  private Replica standby(Path jar, String name) throws IOException {
    Replica replica = start(jar, name);
    JobLog.await(
        () -> command(jar, "show", "nightly").contains("  " + name + "  priority"), replica::said);
    return replica;
  }

  /** Runs a command that must succeed; returns what it printed. */
  private String command(Path jar, String... words) {
    List<String> arguments =
        new ArrayList<>(List.of("--timeout", "60s", "--coordinator", server.url(server.port())));
    arguments.addAll(List.of(words));
    try {
      RunnableJar.Answer answer = RunnableJar.run(jar, folder, List.of(), arguments);
      assertThat(answer.exitCode()).as(answer.text()).isZero();
      return answer.text();
    } catch (IOException | InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  @Test
  void electOneLeaderAmongThemThroughCrashesAndHandOvers() throws Exception {
    Path released = ReleasedJar.path();
    Replica first = start(released, "old-1");
    jobs.awaitLeader(replicas);
    assertThat(command(RunnableJar.JAR, "list"))
        .contains("led by old-1")
        .doesNotContain("last renewal unknown");

    Replica second = standby(RunnableJar.JAR, "new-1");
    first.signal("KILL");
    jobs.awaitTakeoverFrom(first);
    assertThat(command(RunnableJar.JAR, "show", "nightly")).contains("expired");

    // The old version rewrites the record, and with it the new holder's timestamp.
    // No standby yet: it would take over if these commands outlasted the lease.
    second.signal("KILL");
    command(released, "pause", "nightly");
    assertThat(command(RunnableJar.JAR, "show", "nightly")).doesNotContain("last renewal unknown");
    Replica third = standby(released, "old-2");
    command(released, "resume", "nightly");
    jobs.awaitTakeoverFrom(second);

    Replica fourth = standby(RunnableJar.JAR, "new-2");
    third.signal("TERM");
    jobs.awaitTakeoverFrom(third);

    Replica fifth = standby(released, "old-3");
    fourth.signal("TERM");
    jobs.awaitTakeoverFrom(fourth);
    assertThat(jobs.awaitLeader(replicas)).isEqualTo(fifth);
    jobs.assertOneAtATime();
  }

  @Test
  void oldClientJoinsAnElectionThatNewClientsWroteWhileItWasAway() throws Exception {
    Path released = ReleasedJar.path();
    command(released, "run", "nightly", "--", "true");
    command(RunnableJar.JAR, "run", "nightly", "--every", "1h", "--", "true");
    Replica holder = start(RunnableJar.JAR, "new-1");
    jobs.awaitLeader(replicas);
    standby(RunnableJar.JAR, "new-2").signal("KILL");
    holder.signal("KILL");
    JobLog.await(() -> command(RunnableJar.JAR, "list").contains("overdue"), holder::said);
    command(RunnableJar.JAR, "run", "nightly", "--wait", "3s", "--", "true");

    Replica last = start(RunnableJar.JAR, "new-3");
    last.awaitSaid("leads 'nightly' with token 5");
    last.signal("KILL");
    assertThat(command(released, "show", "nightly")).contains("new-3", "expired", "last run");
    assertThat(command(released, "run", "nightly", "--", "true")).contains("with token 6");
  }
}
