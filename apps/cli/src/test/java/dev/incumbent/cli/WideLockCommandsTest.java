package dev.incumbent.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.Incumbent;
import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.internal.LockNames;
import dev.incumbent.testing.Await;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("cli")
@Tag("ci")
@Timeout(180)
class WideLockCommandsTest {
  private String uri;
  private Incumbent incumbent;

  @BeforeEach
  void connect(@TempDir Path directory) {
    uri = "jdbc:sqlite:" + directory.resolve("elections.db");
    incumbent = Incumbent.connect(uri);
  }

  @AfterEach
  void close() {
    incumbent.close();
  }

  @Test
  void findsAndRevokesTheHolderOfAKey() throws Exception {
    Leadership lock = hold("42", true);

    assertThat(command("show orders --key 42").out()).contains(lock.election().value(), "key '42'");
    assertThat(command("revoke orders/lock/* --key 42 --token " + lock.token()).exitCode())
        .isZero();
    assertThat(command("show orders --key 42").out()).contains("revoked");
  }

  @Test
  void listsIdleElectionsOnlyOnRequest() throws Exception {
    for (int number = 0; number < 5; number++) {
      ElectionName idle = new LockNames.Stripe("orders", number, true).election();
      incumbent
          .coordinator()
          .campaign(campaign(idle).build(), _ -> {})
          .finished()
          .toCompletableFuture()
          .get();
    }
    Await.until(() -> command("list").out().startsWith("orders/lock/*  0 held"));
    hold("42", true);

    assertThat(command("list").out()).hasLineCount(1).startsWith("orders/lock/*  1 held");
    assertThat(command("show orders").out()).hasLineCount(2).contains("for key '42'");
    assertThat(command("list --prefix orders/lock/").out()).hasLineCount(2);
    assertThat(command("list --prefix orders/lock/0").out()).hasLineCount(6);
  }

  @Test
  void doesNotGuessTheWidthOfAGroupThatHasBoth() throws Exception {
    Leadership wide = hold("42", true);
    Leadership narrow = hold("42", false);

    CommandLineRun run = command("revoke orders --key 42 --token " + wide.token());

    assertThat(run.exitCode()).isEqualTo(ExitCode.BAD_INPUT);
    assertThat(run.err()).contains(wide.election().value(), narrow.election().value());
  }

  /** Campaigns directly, because {@code Locks} refuses a second width. */
  private Leadership hold(String key, boolean wide) throws Exception {
    ElectionName election = LockNames.stripeOf("orders", key, wide).election();
    CompletableFuture<Leadership> held = new CompletableFuture<>();
    incumbent
        .coordinator()
        .campaign(
            campaign(election).metadata(LockNames.metadata(key)).build(),
            lock -> {
              held.complete(lock);
              lock.stopSignal().await();
            });
    return held.get();
  }

  private static CampaignConfig.Builder campaign(ElectionName election) {
    return CampaignConfig.of(election, new CandidateName("web-1" + LockNames.CANDIDATE_SUFFIX))
        .finishAfterLoss();
  }

  private CommandLineRun command(String words) {
    return CommandLineRun.at(uri, words.split(" ", -1));
  }
}
