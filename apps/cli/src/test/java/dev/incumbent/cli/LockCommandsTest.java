package dev.incumbent.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.incumbent.Incumbent;
import dev.incumbent.locks.Locks;
import dev.incumbent.testing.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code list}, {@code show} and {@code revoke} for a lock group (K-9). */
@Tag("cli")
@Timeout(180)
class LockCommandsTest {
  private static final Duration WAIT = Duration.ofMinutes(1);

  private String uri;
  private Incumbent incumbent;
  private Locks orders;

  @BeforeEach
  void connect(@TempDir Path directory) {
    uri = "jdbc:sqlite:" + directory.resolve("elections.db");
    incumbent = Incumbent.connect(uri);
    orders = Locks.builder(incumbent, "orders").candidate("web-1").build();
  }

  @AfterEach
  void close() {
    incumbent.close();
  }

  @Test
  void listsAGroupAsOneEntryUnlessThePrefixIsInsideIt() throws Exception {
    for (int key = 0; key < 20; key++) {
      orders.call(key, WAIT, _ -> 0);
    }
    Await.until(() -> command("list").out().contains("0 held"));

    assertThat(command("list").out())
        .hasLineCount(1)
        .startsWith("orders/lock/*  0 held, 0 waiting; lock-group: ok");
    assertThat(command("list", "--prefix", "orders/lock/").out().lines())
        .hasSizeGreaterThan(10)
        .allMatch(it -> it.endsWith("stripe: ok"));
    String listed = json("list").get("election").getAsString();
    assertThat(json("show", listed).get("kind").getAsString()).isEqualTo("lock-group");
  }

  @Test
  void findsAndRevokesTheHolderOfAKey() throws Exception {
    FutureTask<Boolean> holder =
        new FutureTask<>(() -> orders.call(42, WAIT, lock -> lock.stopSignal().await(WAIT)));
    new Thread(holder).start();
    Await.until(() -> command("show", "orders").out().contains("for key '42'"));
    Await.until(
        () -> json("show", "orders", "--key", "42").toString().contains("\"promoted\":true"));

    JsonObject shown = json("show", "orders", "--key", "42");
    assertThat(shown.get("election").getAsString()).isEqualTo(orders.electionOf(42).value());
    String token = shown.getAsJsonObject("holder").get("token").getAsString();
    JsonObject revoked = json("revoke", "orders", "--key", "42", "--token", token);

    assertThat(revoked.get("election")).isEqualTo(shown.get("election"));
    Await.until(holder::isDone);
    assertThat(command("show", "orders", "--key", "42").out())
        .contains("holder     none", "revoked");
  }

  @Test
  void rejectsAnEmptyKeyAndReportsAnUnusedGroup() {
    assertThat(command("show", "orders", "--key", "").exitCode()).isEqualTo(ExitCode.BAD_INPUT);
    assertThat(command("show", "orders", "--key", "1").exitCode()).isEqualTo(ExitCode.NO);
    assertThat(command("show", "orders").exitCode()).isEqualTo(ExitCode.NO);
    assertThat(command("show", "x".repeat(255)).exitCode()).isEqualTo(ExitCode.NO);
  }

  private CommandLineRun command(String... words) {
    return CommandLineRun.at(uri, words);
  }

  private JsonObject json(String... words) {
    CommandLineRun run = command((String.join(" ", words) + " --json").split(" "));
    assertThat(run.exitCode()).as(run.err()).isZero();
    return JsonParser.parseString(run.out()).getAsJsonObject();
  }
}
