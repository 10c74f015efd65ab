package dev.incumbent.fence.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.coordinators.jdbc.JdbcProvider;
import dev.incumbent.coordinators.jdbc.internal.JointClaims;
import dev.incumbent.coordinators.jdbc.internal.JointClaims.Offer;
import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.Candidacy;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.Fence;
import dev.incumbent.fencing.TokenSpace;
import dev.incumbent.kit.fence.FenceUnderTest;
import dev.incumbent.kit.fence.FenceUnderTest.PassedWrites;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.testing.Await;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import javax.sql.DataSource;

/** The real grants of a lock, whose statements also claim the fence. */
final class JointGrants {
  private DataSource source;
  private Coordinator coordinator;
  private TokenSpace space;
  boolean isFaulty;

  FenceUnderTest fence() throws Exception {
    Database database = PostgresDatabase.require();
    source = DataSourceAround.unknown(database.dataSource());
    FencedScene scene = FencedScene.created(database, FencedDataSource.builder(source));
    coordinator = JdbcProvider.connect(source, ClientConfig.of("kit"), "joint_claims");
    String group = UUID.randomUUID() + "/lock/";
    Claim first = grant(new ElectionName(group + 0), () -> Scene.PLENTY);
    scene.dataSource().fence().claim(first);
    space = new TokenSpace(first.space().cluster(), new ElectionName(group + 1));
    assertThat(offer().table()).isNotEmpty();
    return FenceUnderTest.of(space, scene.dataSource()::fence, scene::write, scene::entries)
        .grantedBy(remaining -> grant(space.election(), remaining))
        .halfWrites(PassedWrites.ENDED, scene::beginWrite)
        .ofEveryElection()
        .closedBy(coordinator::close);
  }

  private Offer offer() {
    return JointClaims.of(source).findOffer(space, List.of("database")).orElseThrow();
  }

  /** Acquires and releases the lock, and leaves the call of the real fence to the kit. */
  private Claim grant(ElectionName lock, Supplier<Duration> remaining) throws Exception {
    JointClaims joint = JointClaims.of(source);
    if (isFaulty) {
      joint
          .findOffer(space, List.of("database"))
          .map(it ->
              new Offer(it.fence(), it.table(), "SELECT name AS scope FROM grants", it.insert()))
          .ifPresent(it -> joint.offer(space, it));
    }
    CompletableFuture<Claim> granted = new CompletableFuture<>();
    Candidacy candidacy =
        coordinator.campaign(
            CampaignConfig.of(lock, new CandidateName("kit#lock"))
                .fencedBy(new NameOnly("database"))
                .build(),
            it -> {
              granted.complete(new Claim(it.space(), it.token(), it.grant(), remaining));
              it.stopSignal().await();
            });
    Claim claim = Await.answer(granted);
    candidacy.close();
    Await.answer(candidacy.finished());
    return claim;
  }

  private record NameOnly(String name) implements Fence {
    @Override
    public void claim(Claim claim) {}
  }
}
