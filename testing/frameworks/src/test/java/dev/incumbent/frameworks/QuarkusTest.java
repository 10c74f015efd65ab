package dev.incumbent.frameworks;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class QuarkusTest extends FrameworkContract {
  QuarkusTest() {
    super("quarkus", "quarkus-app/quarkus-run.jar");
  }

  /** There are more requests than connections. */
  @Test
  void losesNoDepositThatAlsoReadsBeforeItsLock() throws Exception {
    Replica replica = start("a");
    database.query("INSERT INTO account (id, balance) VALUES (1, 0) RETURNING id");

    List<CompletableFuture<Boolean>> deposits =
        IntStream.range(0, 60).mapToObj(_ -> replica.post("/accounts/1/deposits/1")).toList();

    assertThat(deposits).map(CompletableFuture::join).containsOnly(true);
    assertThat(database.query("SELECT balance FROM account")).containsExactly("60");
  }
}
