package dev.incumbent.micrometer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.internal.lineage.LeadershipFrame;
import dev.incumbent.election.internal.lineage.Lineage;
import dev.incumbent.test.TestCoordinator;
import io.micrometer.context.ContextRegistry;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import reactor.core.publisher.Hooks;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Scheduler;
import reactor.core.scheduler.Schedulers;

@Isolated
class LeadershipAccessorTest {
  private final TestCoordinator coordinator = TestCoordinator.start();
  private final Scheduler pool = Schedulers.newSingle("pool");

  @BeforeEach
  void enablePropagation() {
    Hooks.enableAutomaticContextPropagation();
  }

  @AfterEach
  void cleanUp() {
    Hooks.disableAutomaticContextPropagation();
    ContextRegistry.getInstance().removeThreadLocalAccessor(LeadershipAccessor.KEY);
    pool.dispose();
    coordinator.close();
  }

  private Leadership lead(String election) {
    coordinator.connect().lead(election, it -> it.stopSignal().await());
    return coordinator.awaitLeadership(election);
  }

  private Optional<Leadership> afterTwoThreadChanges() {
    return Mono.delay(Duration.ofMillis(1))
        .publishOn(pool)
        .map(_ -> CurrentLeadership.find())
        .block();
  }

  @Test
  void hasNoEffectUntilItIsRegistered() throws Exception {
    assertThat(lead("relay").call(this::afterTwoThreadChanges)).isEmpty();
  }

  @Test
  void aPipelineRemembersItsWorkWithoutRegistration() throws Exception {
    Leadership leadership = lead("relay");
    Mono<List<Leadership>> remembered =
        Mono.delay(Duration.ofMillis(1)).publishOn(pool).map(_ -> Lineage.current().leaderships());

    assertThat(leadership.<List<Leadership>>call(remembered::block)).containsExactly(leadership);
    assertThat(remembered.block()).isEmpty();
    assertThat(Lineage.capture().isEmpty()).isTrue();
  }

  @Test
  void aTaskKeepsItsLineageButAnotherPipelineDoesNotInheritIt() throws Exception {
    Lineage lineage = lead("relay").call(Lineage::capture);
    Mono<Boolean> remembers =
        Mono.just(1).hide().map(_ -> !Lineage.current().isEmpty()).contextWrite(it -> it);
    Lineage.Scope task = lineage.enter();
    try (task) {
      List<Boolean> seen = new ArrayList<>();
      remembers.subscribe(seen::add);
      Mono.just(1).hide().map(_ -> remembers.subscribe(seen::add)).contextCapture().block();
      assertThat(seen).containsExactly(true, false);
    }
  }

  @Test
  void carriesTheLeadershipToOtherThreadsAndLeavesNoneBehind() throws Exception {
    LeadershipAccessor.register();
    Leadership leadership = lead("relay");

    assertThat(leadership.call(this::afterTwoThreadChanges)).contains(leadership);
    assertThat(afterTwoThreadChanges()).isEmpty();
  }

  @Test
  void carriesALeadershipThatHasEndedSoThatTheFenceRejectsIt() throws Exception {
    LeadershipAccessor.register();
    Leadership leadership = lead("relay");
    coordinator.revoke("relay");

    assertThat(CurrentLeadership.call(leadership, this::afterTwoThreadChanges))
        .contains(leadership);
  }

  @Test
  void restoresTheCallersNestedLeaderships() throws Exception {
    LeadershipAccessor.register();
    Leadership inner = lead("shard");

    lead("job")
        .call(() ->
            inner.call(() -> {
              LeadershipFrame before = LeadershipFrame.innermost();
              assertThat(afterTwoThreadChanges()).contains(inner);
              Mono.just(1).map(it -> it).contextWrite(it -> it.put("k", 1)).subscribe();
              return assertThat(LeadershipFrame.innermost()).isSameAs(before);
            }));
  }
}
