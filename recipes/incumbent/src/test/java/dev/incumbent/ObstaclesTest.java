package dev.incumbent;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.election.Coordinator;
import dev.incumbent.election.CoordinatorHealth;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.WorkProblem;
import dev.incumbent.error.Failure;
import dev.incumbent.error.FailureCode;
import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.Fence;
import dev.incumbent.fencing.GrantId;
import dev.incumbent.testing.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import org.h2.tools.Server;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What keeps a replica from leading is said: at once in its health, and once in the log. */
@Tag("client")
@Timeout(60)
final class ObstaclesTest {
  private static final String WHY =
      "cannot lead 'obstructed': fence 'ledger': scope 'orders' has no row";

  private final Replicas replicas = new Replicas();
  private final Unmade fence = new Unmade();
  private final Logger logger = Logger.getLogger("dev.incumbent.client");
  private final Logged logged = new Logged();

  @BeforeEach
  void listen() {
    logger.addHandler(logged);
  }

  @AfterEach
  void close() {
    logger.removeHandler(logged);
    replicas.close();
  }

  @Test
  void reportsOnceWhyItsPromotionFailsUntilItLeads() throws Exception {
    Incumbent replica = replicas.add("a");
    CompletableFuture<String> led = new CompletableFuture<>();

    replica.lead(
        "obstructed",
        LeadOptions.defaults().fencedBy(fence),
        leadership -> {
          led.complete("led");
          leadership.stopSignal().await();
        });
    Await.until(() -> fence.refusals.get() >= 3);

    assertThat(replica.coordinator().health())
        .returns(CoordinatorHealth.State.AVAILABLE, CoordinatorHealth::state)
        .satisfies(it -> assertThat(it.why()).contains(WHY));
    assertThat(logged.lines).hasSize(1);

    assertThat(replica.coordinator().problems())
        .anyMatch(it -> it.kind() == WorkProblem.Kind.CANNOT_CLAIM && it.cause().contains(WHY));
    fence.made = true;
    led.get(30, TimeUnit.SECONDS);
    assertThat(replica.coordinator().problems()).isEmpty();
    Await.until(() -> replica.coordinator().health().why().isEmpty());
  }

  @Test
  void forgetsAFailedClaimOnceTheFenceWorksAlthoughAnotherLeads() {
    Incumbent standby = replicas.add("a");
    standby.lead("obstructed", LeadOptions.defaults().fencedBy(fence), _ -> {});
    Await.until(() -> fence.refusals.get() >= 3 && fence.failedCheck);
    var leader =
        replicas.add("b").lead("obstructed", leadership -> leadership.stopSignal().await());
    Await.until(() -> leader.findLeadership().isPresent());
    assertThat(standby.coordinator().health().canLead()).isFalse();

    fence.made = true;

    Await.until(() ->
        standby.coordinator().health().canLead() && standby.coordinator().problems().isEmpty());
  }

  @Test
  void reportsACallThatItsFenceCannotFree() {
    Fence stuck =
        new Fence() {
          @Override
          public String name() {
            return "ledger";
          }

          @Override
          public void claim(Claim claim) {}

          @Override
          public Optional<String> findProblem(GrantId grant) {
            return Optional.of("A call waits.");
          }
        };
    Incumbent replica = replicas.add("a");
    var leader =
        replica.lead(
            "stuck", LeadOptions.defaults().fencedBy(stuck), it -> it.stopSignal().await());

    // Fences are not asked between the promotion and the work.
    Await.until(() -> leader.findLeadership().isPresent());
    assertThat(replica.coordinator().problems())
        .containsExactly(new WorkProblem(WorkProblem.Kind.SLOW, "stuck", "A call waits."));
  }

  @Test
  void reportsWorkThatOutlivesItsLeadership() {
    Incumbent replica = replicas.add("a");
    Coordinator client = replica.coordinator();
    CompletableFuture<Leadership> led = new CompletableFuture<>();
    CompletableFuture<Void> returned = new CompletableFuture<>();
    replica.leadAsync(
        "hung",
        leadership -> {
          led.complete(leadership);
          return returned;
        });
    Leadership leadership = led.join();
    assertThat(client.problems()).isEmpty();

    leadership.giveUp("the database failed over");

    assertThat(client.problems())
        .extracting(WorkProblem::kind)
        .containsExactly(WorkProblem.Kind.ABANDONED);
    assertThat(client.health().canLead()).isTrue();
    returned.complete(null);
    Await.until(() -> client.problems().isEmpty());
  }

  @Test
  void doesNotReportWorkThatReturnsWhileProblemsAreListed() {
    CompletableFuture<Leadership> led = new CompletableFuture<>();
    CompletableFuture<Void> returned = new CompletableFuture<>();
    Fence fence =
        new Fence() {
          @Override
          public String name() {
            return "ledger";
          }

          @Override
          public void claim(Claim claim) {}

          @Override
          public Optional<String> findProblem(GrantId grant) {
            returned.complete(null);
            Await.until(() -> led.join().remaining().isZero());
            return Optional.empty();
          }
        };
    Incumbent replica = replicas.add("a");
    replica.lead(
        "brief",
        LeadOptions.defaults().fencedBy(fence),
        leadership -> {
          led.complete(leadership);
          returned.get();
        });
    Await.until(led::isDone);

    assertThat(replica.coordinator().problems()).isEmpty();
    assertThat(returned).isDone();
  }

  @Test
  void reportsAnObstacleWhileAnotherReplicaLeads() throws Exception {
    CompletableFuture<String> led = new CompletableFuture<>();
    replicas
        .add("a")
        .lead(
            "obstructed",
            leadership -> {
              led.complete("led");
              leadership.stopSignal().await();
            });
    led.get(30, TimeUnit.SECONDS);
    Incumbent waiting = replicas.add("b");

    waiting.lead("obstructed", LeadOptions.defaults().fencedBy(fence), _ -> {});

    Await.until(() -> waiting.coordinator().health().why().contains(WHY));
    fence.made = true;
    Await.until(() -> waiting.coordinator().health().why().isEmpty());
    assertThat(logged.lines).hasSize(1);
  }

  @Test
  void reportsAnUnresponsiveDatabaseOnce() throws Exception {
    AtomicInteger calls = new AtomicInteger();
    try (ServerSocket hangsUp = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
      String place = "127.0.0.1:" + hangsUp.getLocalPort();
      Thread server =
          new Thread(() -> {
            try {
              while (true) {
                hangsUp.accept().close();
                calls.incrementAndGet();
              }
            } catch (IOException _) {
              calls.incrementAndGet();
            }
          });
      server.start();
      try (Incumbent replica = Incumbent.connect("jdbc:h2:tcp://" + place + "/./obstructed")) {
        replica.lead("mail", _ -> {});

        Await.until(() -> replica.coordinator().health().why().contains(place));
        int before = calls.get();
        Await.until(() -> calls.get() > before + 3);
      }
      assertThat(logged.lines).singleElement().asString().contains(place);
    }
  }

  @Test
  void reportsAWrongPasswordOnce(@TempDir Path folder) throws Exception {
    Server server =
        Server.createTcpServer("-tcpPort", "0", "-ifNotExists", "-baseDir", folder.toString())
            .start();
    String url = "jdbc:h2:tcp://127.0.0.1:" + server.getPort() + "/./obstructed;USER=sa;PASSWORD=";
    try (Connection first = DriverManager.getConnection(url + "right");
        Incumbent replica = Incumbent.connect(url + "not-to-be-shown")) {
      replica.lead("mail", _ -> {});

      Await.until(
          () -> replica.coordinator().health().why().contains("Wrong user name or password"));

      assertThat(first.isValid(1)).isTrue();
      assertThat(logged.lines)
          .singleElement()
          .asString()
          .contains("Wrong user name or password")
          .doesNotContain("not-to-be-shown");
    } finally {
      server.stop();
    }
  }

  /** A fence whose scope nobody has made yet. */
  private static final class Unmade implements Fence {
    private final AtomicInteger refusals = new AtomicInteger();
    private volatile boolean made;
    private volatile boolean failedCheck;

    @Override
    public String name() {
      return "ledger";
    }

    /** As fences do, it names what differs each time. */
    @Override
    public void claim(Claim claim) {
      refuse("token " + claim.token());
    }

    @Override
    public void rehearse() {
      failedCheck = !made;
      refuse("token 0");
    }

    private void refuse(String who) {
      if (!made) {
        refusals.incrementAndGet();
        throw new Failure(
                FailureCode.REJECTED,
                "scope 'orders' has no row for " + who,
                "orders",
                "one that was made")
            .toException();
      }
    }
  }

  private static final class Logged extends Handler {
    private final List<String> lines = new CopyOnWriteArrayList<>();

    @Override
    public void publish(LogRecord line) {
      if (line.getMessage().contains("obstructed")) {
        lines.add(line.getMessage());
      }
    }

    @Override
    public void flush() {}

    @Override
    public void close() {}
  }
}
