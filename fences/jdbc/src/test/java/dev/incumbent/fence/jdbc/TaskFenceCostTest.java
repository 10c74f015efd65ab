package dev.incumbent.fence.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import com.zaxxer.hikari.HikariDataSource;
import java.util.Arrays;
import java.util.concurrent.Callable;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Prints the median time of a task's call and of the same call by other code, which take turns. */
@Tag("bench")
final class TaskFenceCostTest {
  private static final int CALLS = 1_000;

  @Test
  void measuresATasksCommitBesideAnOrdinaryOne() throws Exception {
    for (Database database :
        new Database[] {PostgresDatabase.require(), MysqlDatabase.realMysql()}) {
      try (HikariDataSource pool = database.pool()) {
        FencedScene scene = FencedScene.created(database, pool);
        scene.claim(5);
        measure(scene, "query", _ -> () -> FencedDataSourceContract.count(scene));
        measure(
            scene,
            "transaction",
            i -> () -> FencedDataSourceContract.inTransaction(scene, "t" + i, 0));
        measure(scene, "autocommit", i -> () -> FencedDataSourceContract.insert(scene, "a" + i, 0));
        assertThat(scene.entries()).hasSize(4 * CALLS);
      }
    }
  }

  private static void measure(FencedScene scene, String name, IntFunction<Callable<?>> call)
      throws Exception {
    TestLeadership work = scene.leadership(5);
    long[] task = new long[CALLS];
    long[] ordinary = new long[CALLS];
    for (int i = 0; i < CALLS; i++) {
      long start = System.nanoTime();
      FencedScene.inTask(work, call.apply(2 * i));
      long between = System.nanoTime();
      call.apply(2 * i + 1).call();
      task[i] = between - start;
      ordinary[i] = System.nanoTime() - between;
    }
    System.out.printf(
        "%s, %s, microseconds: task %s, ordinary %s%n",
        scene.ledger().database().dialect(), name, median(task), median(ordinary));
  }

  /** Of the second half, after the warm-up. */
  private static long median(long[] nanos) {
    return Arrays.stream(nanos, CALLS / 2, CALLS).sorted().toArray()[CALLS / 4] / 1_000;
  }
}
