package dev.incumbent.test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.Incumbent;
import dev.incumbent.LeadOptions;
import dev.incumbent.election.Candidacy;
import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.election.LeaderTask;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.StopSignal.Cause;
import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.Fence;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.spi.ClientConfig;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

@Tag("client")
@Timeout(60)
@ExtendWith(IncumbentExtension.class)
final class TestCoordinatorTest {
  private static final LeaderTask UNTIL_STOPPED = leadership -> leadership.stopSignal().await();

  private static void stand(Incumbent replica, String candidate) {
    replica.lead("report", LeadOptions.defaults().candidate(candidate), UNTIL_STOPPED);
  }

  @Test
  void leadsFarSoonerThanAPollOrALeaseTakes(TestCoordinator coordinator, Incumbent replica) {
    long[] millis = new long[20];
    for (int i = 0; i < millis.length; i++) {
      long begun = System.nanoTime();
      replica.lead("report " + i, UNTIL_STOPPED);
      coordinator.awaitLeadership("report " + i);
      millis[i] = (System.nanoTime() - begun) / 1_000_000;
    }

    Arrays.sort(millis);
    // The machine may be busy: half of them show what it takes.
    assertThat(millis[millis.length / 2]).isLessThan(500);
  }

  @Test
  void revokes(TestCoordinator coordinator, Incumbent replica) {
    stand(replica, "a");
    Leadership first = coordinator.awaitLeadership("report");

    coordinator.revoke("report");

    assertThat(first.stopSignal().cause()).contains(Cause.WITHDRAWN);
  }

  @Test
  void aWatchFollowsAStepDownAndAPause(TestCoordinator coordinator, Incumbent replica)
      throws Exception {
    BlockingQueue<String> leaders = new LinkedBlockingQueue<>();
    coordinator
        .connect()
        .watchLeader("report", it -> it.ifPresent(leader -> leaders.add(leader.name().value())));
    Candidacy first = replica.lead("report", LeadOptions.defaults().candidate("a"), UNTIL_STOPPED);
    assertThat(leaders.take()).isEqualTo("a");
    coordinator.awaitLeadership("report");
    stand(coordinator.connect(), "b");

    // It fails until the other replica has joined.
    while (first.stepDown().handle((_, e) -> e != null).toCompletableFuture().get()) {
      Thread.sleep(10);
    }
    assertThat(leaders.take()).isEqualTo("b");

    Runnable resume = coordinator.pause("report");
    assertThat(leaders.take()).isEqualTo("a");
    resume.run();
  }

  @Test
  void pausesALeaderThatAnotherReplaces(TestCoordinator coordinator, Incumbent replica) {
    stand(replica, "a");
    Leadership paused = coordinator.awaitLeadership("report");
    stand(coordinator.connect(), "b");

    Runnable wake = coordinator.pause("report");
    Leadership next = coordinator.awaitLeadership("report");

    assertThat(next.candidate()).hasToString("b");
    assertThat(next.token()).isGreaterThan(paused.token());
    assertThat(paused.stopSignal().cause()).isEmpty();
    wake.run();
    assertThat(paused.stopSignal().cause()).contains(Cause.LOST);
  }

  @Test
  void pausingTheOnlyReplicaClaimsItsFence(TestCoordinator coordinator, Incumbent replica) {
    List<FencingToken> claimed = new CopyOnWriteArrayList<>();
    Fence fence =
        new Fence() {
          @Override
          public String name() {
            return "database";
          }

          @Override
          public void claim(Claim claim) {
            claimed.add(claim.token());
          }
        };
    replica.lead("report", LeadOptions.defaults().fencedBy(fence), UNTIL_STOPPED);
    Leadership paused = coordinator.awaitLeadership("report");

    Runnable wake = coordinator.pause("report");

    assertThat(claimed).last().matches(it -> it.compareTo(paused.token()) > 0);
    assertThat(paused.stopSignal().cause()).isEmpty();
    wake.run();
    assertThat(coordinator.awaitLeadership("report").candidate()).isEqualTo(paused.candidate());
  }

  @Test
  void wrappedWorkHasTheLeadershipOfItsSubmitter(TestCoordinator coordinator, Incumbent replica)
      throws Exception {
    stand(replica, "a");
    Leadership leadership = coordinator.awaitLeadership("report");
    ExecutorService plain = Executors.newSingleThreadExecutor();
    ExecutorService wrapped = CurrentLeadership.wrap(plain);
    Callable<Optional<Leadership>> find = CurrentLeadership::find;

    List<Future<Optional<Leadership>>> seen =
        leadership.call(() ->
            List.of(
                wrapped.submit(find),
                wrapped.invokeAll(List.of(find)).getFirst(),
                plain.submit(CurrentLeadership.wrapCallable(find)),
                CompletableFuture.supplyAsync(
                    CurrentLeadership.wrapSupplier(CurrentLeadership::find), plain)));

    assertThat(seen).allSatisfy(it -> assertThat(it.get()).contains(leadership));
    assertThat(wrapped.submit(find).get()).isEmpty();
    wrapped.shutdown();
    assertThat(plain.isShutdown()).isTrue();
  }

  @Test
  void cutsALeaderOffUntilItsLeaseIsOver(TestCoordinator coordinator) throws Exception {
    ClientConfig hasty = ClientConfig.of("a").withTtl(Duration.ofSeconds(1));
    try (Incumbent replica = Incumbent.connect(coordinator.uri(), hasty)) {
      stand(replica, "a");
      Leadership cut = coordinator.awaitLeadership("report");

      Runnable mend = coordinator.cutOff("report");

      cut.stopSignal().await();
      assertThat(cut.stopSignal().cause()).contains(Cause.LOST);
      mend.run();
      assertThat(coordinator.awaitLeadership("report").token()).isGreaterThan(cut.token());
    }
  }

  @Test
  void refusesAUriWithoutAName() {
    assertThatThrownBy(() -> Incumbent.connect("mem:"))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("use mem:NAME");
  }
}
