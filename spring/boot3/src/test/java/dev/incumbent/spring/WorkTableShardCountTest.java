package dev.incumbent.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.shards.Shards;
import dev.incumbent.testing.Await;
import java.util.logging.Level;
import org.junit.jupiter.api.Test;

/** Row: replicas disagree, here about the shard count. It applies only to {@code @PerShard}. */
class WorkTableShardCountTest extends WorkTable {
  private static final String EIGHT = "incumbent.shards.work.count=8";
  private static final String CONFLICT = "into 4 shards, but this member into 8";

  @Test
  void aReplicaThatOnlyRoutesReportsAnotherCountWhileItLasts() {
    Replica a = start("a", WorkKind.PER_SHARD);
    awaitCalls(a, 1);

    Replica router = start("b", WorkKind.PER_SHARD, EIGHT, "incumbent.campaign=false");

    awaitProblem(router, CONFLICT);
    awaitWarning(CONFLICT);
    assertThat(problems(router)).singleElement().asString().startsWith("cannot-start work: ");
    assertThat(problems(a)).isEmpty();
    a.stop();
    Await.until(() -> problems(router).isEmpty());
    assertThat(warnings("divides")).hasSize(1);
  }

  @Test
  void aReplicaThatJoinsIsRejectedAtStartup() {
    awaitCalls(start("a", WorkKind.PER_SHARD), 1);

    assertThatThrownBy(() -> start("b", WorkKind.PER_SHARD, EIGHT))
        .hasStackTraceContaining(CONFLICT);
  }

  @Test
  void aRollingChangeIsNoProblemButAReplicaThatItLeavesBehindReportsOne() {
    Replica a = start("a", WorkKind.PER_SHARD);
    awaitCalls(a, 1);
    Replica b = start("b", WorkKind.PER_SHARD, EIGHT, "incumbent.shards.work.previous-count=4");
    Await.until(() -> !lines(Level.INFO, CONFLICT).isEmpty());
    assertThat(problems(b)).isEmpty();
    assertThat(warnings("")).isEmpty();

    var _ = a.bean(Shards.class).drain();

    awaitProblem(a, "into 8 shards, but this member into 4");
    assertThat(problems(b)).isEmpty();
  }
}
