package dev.incumbent.frameworks;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The Quarkus example, on one release. */
abstract class QuarkusContract extends FrameworkContract {
  private final QuarkusRelease release;

  QuarkusContract(QuarkusRelease release) {
    super("quarkus-" + release.version, "quarkus-app/quarkus-run.jar");
    this.release = release;
  }

  @Override
  Path buildExample() throws Exception {
    return ExampleBuild.build(release);
  }

  /** There are more requests than connections. */
  @Test
  void losesNoDepositThatAlsoReadsBeforeItsLock() throws Exception {
    Replica replica = start("a");
    assertThat(replica.log()).contains("powered by Quarkus " + release.version);
    database.query("INSERT INTO account (id, balance) VALUES (1, 0) RETURNING id");

    List<CompletableFuture<Boolean>> deposits =
        IntStream.range(0, 60).mapToObj(_ -> replica.post("/accounts/1/deposits/1")).toList();

    assertThat(deposits).map(CompletableFuture::join).containsOnly(true);
    assertThat(database.query("SELECT balance FROM account")).containsExactly("60");
  }
}
