package dev.incumbent.coordinators.run;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.testing.PostgresServer;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Hosts and nodes of the last release read and preserve the outcomes of a job. */
@Tag("postgresql")
final class MixedJobsTest {
  /** On a busy machine, a new JVM can need more than the default 5 s to connect. */
  private static final String SHOW = "show job --timeout 60s";

  @TempDir Path folder;
  private String uri = "";

  @BeforeAll
  static void buildReleasedJar() throws Exception {
    ReleasedJar.path();
  }

  @Test
  void oldHostsShareAJobInADatabase() throws Exception {
    PostgresServer server = PostgresServer.begin();
    try {
      uri = server.url(server.port());
      shareAJob();
    } finally {
      server.stop();
    }
  }

  @Test
  void anOldNodeKeepsTheOutcomes() throws Exception {
    String address;
    int raftPort;
    try (ServerSocket one = new ServerSocket(0);
        ServerSocket two = new ServerSocket(0)) {
      address = "127.0.0.1:" + one.getLocalPort();
      raftPort = two.getLocalPort();
    }
    uri = "incumbent://" + address;
    String words =
        "server --bootstrap --listen " + address + " --raft-port " + raftPort + " --data data";
    Process node =
        new ProcessBuilder(
                RunnableJar.line(ReleasedJar.path(), List.of(), List.of(words.split(" ", -1))))
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .redirectOutput(folder.resolve("node.log").toFile())
            .start();
    try {
      command(RunnableJar.JAR, 0, "status --wait");
      shareAJob();
    } finally {
      node.destroyForcibly().waitFor();
    }
  }

  @Test
  void aRejectedLoginEndsAJobInsteadOfWaitingForItsPeriod() throws Exception {
    PostgresServer server = PostgresServer.begin();
    try {
      uri = server.url(server.port()).replaceFirst("user=\\w+", "user=stranger");
      assertThat(command(RunnableJar.JAR, 3, "run job --every 24h -- true"))
          .contains("'job' was not run", "stranger");
    } finally {
      server.stop();
    }
  }

  private void shareAJob() throws Exception {
    Path old = ReleasedJar.path();
    command(RunnableJar.JAR, 1, "run job --as new-1 --at 02:00 --zone UTC -- false");
    command(old, 0, "run job --as old-1 --every 24h -- true");
    assertThat(command(RunnableJar.JAR, 0, SHOW))
        .contains(
            "schedule   every 1d\n", "on old-1, succeeded", "on new-1, failed with exit code 1")
        .doesNotContain("FAILED");

    command(RunnableJar.JAR, 0, "run job --as new-2 --at 02:00 --zone UTC --force -- true");
    assertThat(command(old, 0, "run job --every 24h -- false")).contains("the next run is due");
    command(old, 1, "run job --as old-2 -- false");
    assertThat(command(old, 0, SHOW)).contains("new-2", "succeeded after");
    assertThat(command(RunnableJar.JAR, 0, SHOW)).contains("on new-2, succeeded after");
  }

  private String command(Path jar, int exitCode, String words) throws Exception {
    List<String> arguments = new ArrayList<>(List.of("--coordinator", uri));
    arguments.addAll(List.of(words.split(" ", -1)));
    RunnableJar.Answer answer = RunnableJar.run(jar, folder, List.of(), arguments);
    assertThat(answer.exitCode()).as(answer.text()).isEqualTo(exitCode);
    return answer.text();
  }
}
