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

/** The last release beside {@code run --shared-renewals}. */
@Tag("postgresql")
@Timeout(900)
@EnabledOnOs(OS.LINUX)
final class MixedQuiescentTest {
  private static final ElectionName NIGHTLY = new ElectionName("nightly");
  private static final Duration RENEWAL = Duration.ofMillis(1_200);

  @TempDir Path folder;

  private final List<Replica> replicas = new ArrayList<>();
  private PostgresServer server;
  private Coordinator observer;
  private QuiescenceProbe probe;
  private JobLog jobs;

  @BeforeAll
  static void buildReleasedJar() throws Exception {
    ReleasedJar.path();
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

  /** A successor that ignored the heartbeat would wait for the stored TTL of ten minutes. */
  @Test
  void s2_thisVersionAndAReleaseFollowEachOthersHeartbeats() throws Exception {
    Replica holder = quiescentHolder(ReleasedJar.path(), "old-1");
    for (Path jar : List.of(RunnableJar.JAR, ReleasedJar.path(), RunnableJar.JAR)) {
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
