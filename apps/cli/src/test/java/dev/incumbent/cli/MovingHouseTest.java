package dev.incumbent.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.Candidacy;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Leadership;
import dev.incumbent.fence.jdbc.JdbcFence;
import dev.incumbent.fencing.TokenSpace;
import dev.incumbent.lease.LeaseTimings;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.spi.Coordinators;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.sqlite.SQLiteDataSource;

/**
 * A live election goes from one coordinator to another, by the steps of {@code
 * docs/operations/changing-coordinators.md}.
 */
@Tag("cli")
@Timeout(180)
class MovingHouseTest {
  private static final ElectionName ORDERS = new ElectionName("orders");

  @TempDir Path directory;

  private final SQLiteDataSource ledger = new SQLiteDataSource();

  private String uri(String name) {
    return "jdbc:sqlite:" + directory.resolve(name + ".db");
  }

  private JdbcFence fence() {
    return JdbcFence.of(ledger, "ledger", "ledger");
  }

  @Test
  void s1_tokensIncreaseAcrossCoordinatorsAndLeadershipsDoNotOverlap() throws Exception {
    ledger.setUrl(uri("ledger"));
    fence().create();
    try (Coordinator before = connect("old");
        Coordinator after = connect("new")) {
      done("old", "run", "orders", "--", "true");
      done("old", "raise-floor", "orders", "--above", "40");
      fence().createScope(new TokenSpace(clusterOf("old"), ORDERS));
      Leadership old = lead(before, "anna").get(60, TimeUnit.SECONDS);
      assertThat(old.token().value()).isEqualTo(41);

      done("new", "run", "orders", "--", "true");
      done("new", "pause", "orders");
      CompletableFuture<Leadership> next = lead(after, "bert");

      String ended = done("old", "pause", "orders", "--revoke", "--json");
      assertThat(old.stopSignal().await(Duration.ofSeconds(60))).isTrue();
      String last = JsonParser.parseString(ended).getAsJsonObject().get("endedToken").getAsString();
      assertThat(last).isEqualTo("41");
      done(
          "new",
          "fence",
          "move",
          "--url",
          ledger.getUrl(),
          "--scope",
          "ledger",
          "--to-election",
          "orders");
      assertThat(next).as("it waits until the election is resumed").isNotDone();
      done("new", "resume", "orders");

      Leadership led = next.get(60, TimeUnit.SECONDS);
      assertThat(led.token()).isGreaterThan(old.token());
      assertThat(fence().findRecord().orElseThrow().space()).isEqualTo(led.space());
    }
    done("old", "delete-election", "orders");
  }

  private Coordinator connect(String name) {
    ClientConfig config =
        new ClientConfig(
            LeaseTimings.ofTtl(Duration.ofSeconds(5)), name, Optional.of(Duration.ofSeconds(20)));
    return Coordinators.connect(uri(name), config);
  }

  /** As whoever leads there is told. */
  private String clusterOf(String name) throws Exception {
    try (Coordinator coordinator = connect(name)) {
      CompletableFuture<Leadership> led = new CompletableFuture<>();
      Candidacy _ =
          coordinator.campaign(
              CampaignConfig.of(new ElectionName("who"), new CandidateName("asks")).build(),
              leadership -> {
                led.complete(leadership);
                leadership.stopSignal().await();
              });
      return led.get(60, TimeUnit.SECONDS).space().cluster();
    }
  }

  private CompletableFuture<Leadership> lead(Coordinator coordinator, String candidate) {
    CompletableFuture<Leadership> led = new CompletableFuture<>();
    Candidacy _ =
        coordinator.campaign(
            CampaignConfig.of(ORDERS, new CandidateName(candidate)).fencedBy(fence()).build(),
            leadership -> {
              led.complete(leadership);
              leadership.stopSignal().await();
            });
    return led;
  }

  private String done(String coordinator, String... arguments) {
    CommandLineRun run = CommandLineRun.at(uri(coordinator), arguments);
    assertThat(run.exitCode())
        .as(String.join(" ", arguments) + "\n" + run.out() + run.err())
        .isZero();
    return run.out();
  }
}
