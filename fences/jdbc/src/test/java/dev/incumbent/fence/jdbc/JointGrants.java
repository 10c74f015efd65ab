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
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.Freshness;
import dev.incumbent.election.internal.LockNames;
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

  /** Whether the group is wide, and each grant is made without a read. */
  private final boolean isUnread;

  private String group = "";

  JointGrants(boolean isUnread) {
    this.isUnread = isUnread;
  }

  private ElectionName key(int number) {
    return new LockNames.Stripe(group, number, isUnread).election();
  }

  FenceUnderTest fence() throws Exception {
    Database database = PostgresDatabase.require();
    group = UUID.randomUUID().toString();
    source = DataSourceAround.unknown(database.dataSource());
    FencedScene scene = FencedScene.created(database, FencedDataSource.builder(source));
    coordinator = JdbcProvider.connect(source, ClientConfig.of("kit"), "joint_claims");
    Claim first = grant(key(0), () -> Scene.PLENTY, () -> {});
    scene.dataSource().fence().claim(first);
    space = new TokenSpace(first.space().cluster(), key(1));
    assertThat(offer().table()).isNotEmpty();
    return FenceUnderTest.of(space, scene.dataSource()::fence, scene::write, scene::entries)
        .grantedBy(this::grantAgain)
        .halfWrites(PassedWrites.ENDED, scene::beginWrite)
        .ofEveryElection()
        .closedBy(() -> coordinator.close());
  }

  private Offer offer() {
    return JointClaims.of(source).findOffer(space, List.of("database")).orElseThrow();
  }

  /**
   * A new client has not cached the key, and learns a large enough token from another. The former
   * one closes during the hold, because that writes the record, and would remove its marker.
   */
  Claim grantAgain(Supplier<Duration> remaining) throws Exception {
    if (!isUnread) {
      return grant(space.election(), remaining, () -> {});
    }
    Coordinator former = coordinator;
    coordinator = JdbcProvider.connect(source, ClientConfig.of("kit"), "joint_claims");
    grant(key(0), remaining, () -> {});
    return grant(space.election(), remaining, former::close);
  }

  List<ElectionView.Past> history() throws Exception {
    var read = coordinator.elections().find(space.election(), Freshness.LINEARIZABLE);
    return Await.answer(read).value().orElseThrow().view().history();
  }

  /** Acquires and releases the lock, and leaves the call of the real fence to the kit. */
  private Claim grant(ElectionName lock, Supplier<Duration> remaining, Runnable whileHeld)
      throws Exception {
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
              whileHeld.run();
            });
    Claim claim = Await.answer(granted);
    Await.answer(candidacy.finished());
    return claim;
  }

  private record NameOnly(String name) implements Fence {
    @Override
    public void claim(Claim claim) {}
  }
}
