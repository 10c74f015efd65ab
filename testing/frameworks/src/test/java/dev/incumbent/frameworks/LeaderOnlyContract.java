package dev.incumbent.frameworks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.testing.Await;
import dev.incumbent.testing.PostgresServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * What {@code @LeaderOnly} guarantees in every framework, as processes on PostgreSQL.
 *
 * <p>An application reads {@code DATABASE_URL}, turns its scheduler off unless {@code SCHEDULES} is
 * true, logs its skipped calls, and passes these methods to {@link ContractWork}:
 *
 * <ul>
 *   <li>in the election {@code relay}: {@code relay} and {@code sweep}, at a fixed rate of one
 *       second;
 *   <li>in the election {@code rare}: {@code hourly}, {@code cron} at {@code RARE_CRON} in UTC, and
 *       {@code startup}, once at the start.
 * </ul>
 */
@Tag("frameworks")
@Timeout(300)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class LeaderOnlyContract {
  private static final Duration TTL = Duration.ofSeconds(6);
  private static final String NOT_SOON = "0 0 0 29 2 ?";

  private final List<Replica> replicas = new ArrayList<>();
  private List<String> program;
  private PostgresServer server;
  private Path directory;

  /** Returns the arguments of {@code java} that start the application. */
  abstract List<String> build() throws Exception;

  @BeforeAll
  @Timeout(3_600)
  void buildOnce() throws Exception {
    program = build();
  }

  @BeforeEach
  void startDatabase(@TempDir(cleanup = CleanupMode.ON_SUCCESS) Path files) throws Exception {
    directory = files;
    server = PostgresServer.begin();
  }

  @AfterEach
  void stop() throws Exception {
    replicas.forEach(it -> it.process().destroyForcibly().onExit().join());
    replicas.clear();
    server.destroy();
  }

  @Test
  void l6_aFailingLeaderReportsItAndHandsOverToAReplicaThatSchedules() throws Exception {
    Replica idle = start("idle", false, NOT_SOON);
    awaitLine(idle, "Not campaigning for election 'relay'");
    Files.createFile(directory.resolve("a-relay.fails"));
    Replica a = start("a", true, NOT_SOON);
    awaitLine(a, "> hourly ends"); // The first replica has led that election for its startup call.

    awaitLine(a, "> problems .*FAILING.*Work.relay\\(\\) failed: .*the mail server is down");
    Await.until("the only candidate keeps trying", () -> count(a, "> relay begins") > 4);

    Replica b = start("b", true, NOT_SOON);
    awaitLine(a, "Handing election 'relay' over to b");
    awaitLine(b, "> relay ends");
    long healthy = count(a, "> problems \\[]");
    Await.until("the problem ends", () -> count(a, "> problems \\[]") > healthy);
    assertThat(idle.log()).doesNotContain("Started leading election 'relay'");
  }

  @Test
  void l12_aNewLeaderMakesUpOnceForTheCallsThatItSkipped() throws Exception {
    Replica a = start("a", true, NOT_SOON);
    awaitLine(a, "> hourly ends");
    awaitLine(a, "> startup ends");
    // Once a minute, and soon after the start. The first replica does not have this tick.
    int second = LocalTime.now(ZoneOffset.UTC).plusSeconds(15).getSecond();
    Replica b = start("b", true, second + " * * * * ?");
    awaitLine(b, "Skipped Work.hourly");
    Await.until("a tick is skipped", () -> count(b, "Skipped Work.cron") > 0);
    assertThat(b.log()).doesNotContain(" begins");

    a.signal("TERM");

    for (String method : List.of("hourly", "startup", "cron")) {
      awaitLine(b, "Catching up on the skipped call of Work." + method);
      awaitLine(b, "> " + method + " ends");
    }
    assertThat(count(b, "> (hourly|startup) begins")).isEqualTo(2);
  }

  @Test
  void s5_aLongCallDoesNotOverlapItselfAndKeepsItsLeaseAtShutdown() throws Exception {
    Path hold = Files.createFile(directory.resolve("a-relay.holds"));
    Replica a = start("a", true, NOT_SOON);
    awaitLine(a, "> relay holds");
    Replica b = start("b", true, NOT_SOON);
    Await.until("several ticks have passed", () -> count(b, "Skipped Work.relay") > 2);
    assertThat(count(a, "> relay begins")).isOne();

    int logged = a.log().length();
    a.signal("TERM");
    awaitLine(a, "> relay drains");
    awaitLine(b, "> hourly ends"); // The idle election does not wait.
    Thread.sleep(TTL.plusSeconds(1)); // Time is the subject.
    assertThat(count(b, "> relay begins")).isZero();
    Files.delete(hold);

    assertThat(a.awaitExit()).isIn(0, 143);
    assertThat(count(a, "> relay ends")).isOne();
    assertThat(a.log().substring(logged)).doesNotContain("Exception", "ERROR", "Catching up");
    awaitLine(b, "> relay ends");
  }

  private Replica start(String name, boolean schedules, String cron) throws IOException {
    Map<String, String> environment =
        Map.of(
            "DATABASE_URL",
            server.url(),
            "INCUMBENT_CANDIDATE",
            name,
            "INCUMBENT_TTL",
            TTL.toSeconds() + "s",
            "SCHEDULES",
            String.valueOf(schedules),
            "RARE_CRON",
            cron);
    Replica replica = Replica.start(name, program, environment, directory);
    replicas.add(replica);
    awaitLine(replica, "> problems");
    return replica;
  }

  private static void awaitLine(Replica replica, String pattern) {
    Await.until(replica.logFile() + " has " + pattern, () -> count(replica, pattern) > 0);
  }

  private static long count(Replica replica, String pattern) throws IOException {
    return replica.log().lines().filter(it -> it.matches(".*" + pattern + ".*")).count();
  }
}
