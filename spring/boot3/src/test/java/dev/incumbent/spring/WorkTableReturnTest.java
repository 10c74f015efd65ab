package dev.incumbent.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.Incumbent;
import dev.incumbent.LeadOptions;
import dev.incumbent.election.Candidacy;
import dev.incumbent.testing.Await;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.logging.Level;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Row: the work returns. {@link WorkTableStartupLoopTest} has the loops that Spring starts.
 *
 * <p>Does not apply: scheduled methods and jobs are called again.
 *
 * <p>Needs a new mechanism: the work of {@code Shards.start} that returns keeps its shard, and
 * looks like work that has only prepared it for {@code Shards.call}.
 */
class WorkTableReturnTest extends WorkTable {
  private static final String LEFT = "has left the election";

  @Test
  void workThatReturnsByItselfLogsHowToRejoin() throws Exception {
    Incumbent incumbent = start("a", List.of()).bean(Incumbent.class);

    Await.answer(incumbent.lead("blocking", _ -> {}).finished());
    Await.answer(incumbent.leadAsync("async", CompletableFuture::completedStage).finished());

    assertThat(lines(Level.INFO, LEFT)).hasSize(2).allMatch(it -> it.contains("again()"));
    assertThat(warnings("")).isEmpty();
  }

  @Test
  void workThatRejoinsIsStoppedOrRunsOnceLogsNothing() throws Exception {
    Incumbent incumbent = start("a", List.of()).bean(Incumbent.class);
    AtomicInteger runs = new AtomicInteger();

    Candidacy repeated =
        incumbent.lead(
            "again", LeadOptions.defaults().again(Duration.ZERO), _ -> runs.addAndGet(1));
    Candidacy stopped = incumbent.lead("stopped", it -> it.stopSignal().await());
    Candidacy once =
        incumbent.lead("once", LeadOptions.defaults().campaign(it -> it.onlyIfVacant()), _ -> {});
    Await.until(() -> runs.get() > 1 && stopped.findLeadership().isPresent());
    repeated.close();
    stopped.close();
    for (Candidacy candidacy : List.of(repeated, stopped, once)) {
      Await.answer(candidacy.finished());
    }

    assertThat(lines(Level.INFO, LEFT)).isEmpty();
  }

  @ParameterizedTest
  @EnumSource
  void aShutdownLogsNothing(WorkKind kind) {
    Replica a = start("a", kind);
    awaitCalls(a, 1);

    a.stop();

    assertThat(lines(Level.INFO, LEFT)).isEmpty();
  }
}
