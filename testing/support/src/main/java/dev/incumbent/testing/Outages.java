package dev.incumbent.testing;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.StopSignal;
import dev.incumbent.election.WorkProblem;
import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.ConfirmingFence;
import dev.incumbent.fencing.GrantId;
import dev.incumbent.kit.store.TcpProxy;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Checks L-11 for a coordinator. */
public final class Outages {
  private static final Duration TTL = Duration.ofSeconds(Leading.TTL_SECONDS);

  private Outages() {}

  /** Cuts off a leader twice: it first keeps its token, and is then replaced. */
  public static void assertLeaderSurvives(TcpProxy proxy, String proxied, String direct)
      throws Exception {
    ConfirmingFence fence = new MemoryFence();
    try (Coordinator client = Leading.connect(proxied, TTL);
        Coordinator other = Leading.connect(direct, TTL)) {
      Leadership leader = Leading.within(lead(client, "leader", fence));
      Leading.awaitRenewal(leader);

      proxy.cut();
      awaitSurviving(client, leader);
      assertThat(leader.stopSignal().await(TTL)).isFalse();
      proxy.mend();
      Await.until("the coordinator confirms it again", () -> !isSurviving(client));
      leader.requireValid();

      proxy.cut();
      Leadership successor = Leading.within(lead(other, "successor", fence));
      assertThat(Await.answer(leader.stopSignal().asStage())).isEqualTo(StopSignal.Cause.LOST);
      assertThat(successor.token()).isGreaterThan(leader.token());
    }
  }

  /** Campaigns with the option, and returns the first leadership. */
  public static CompletableFuture<Leadership> lead(
      Coordinator client, String candidate, ConfirmingFence fence) {
    CompletableFuture<Leadership> first = new CompletableFuture<>();
    var _ =
        client.campaign(
            CampaignConfig.of(Leading.ORDERS, new CandidateName(candidate))
                .fencedBy(fence)
                .surviveOutages(Duration.ofMinutes(30))
                .build(),
            leadership -> {
              first.complete(leadership);
              leadership.stopSignal().await();
            });
    return first;
  }

  /** Waits until only its fences confirm the leader, and fails if it stops first. */
  public static void awaitSurviving(Coordinator client, Leadership leader) {
    Await.until(
        "only its fences confirm the leader",
        () -> {
          leader.requireValid();
          return isSurviving(client);
        });
  }

  public static boolean isSurviving(Coordinator client) {
    return client.problems().stream()
        .anyMatch(it -> it.kind() == WorkProblem.Kind.SURVIVING_OUTAGE);
  }

  /** A fence for one election, which guards no writes. */
  public static final class MemoryFence implements ConfirmingFence {
    private volatile Optional<GrantId> latest = Optional.empty();

    @Override
    public String name() {
      return "memory";
    }

    @Override
    public void claim(Claim claim) {
      latest = Optional.of(claim.grant());
    }

    @Override
    public boolean confirms(Claim claim) {
      return latest.equals(Optional.of(claim.grant()));
    }
  }
}
