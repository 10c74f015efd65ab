package dev.incumbent.fence.jdbc;

import dev.incumbent.kit.fence.FenceKit;
import dev.incumbent.kit.fence.FenceUnderTest;
import dev.incumbent.kit.fence.FenceUnderTest.PassedWrites;

/** The kit over an application's own writes: they see a data source and no token. */
abstract class FencedDataSourceConformance extends FenceKit {
  abstract Database database();

  PassedWrites fateOfPassedWrites() {
    return PassedWrites.ENDED;
  }

  @Override
  protected final FenceUnderTest fence() throws Exception {
    GatedDataSource gate = new GatedDataSource(database().dataSource());
    FencedScene scene =
        FencedScene.created(database(), FencedDataSource.builder(database().dataSource()));
    FencedDataSource claiming =
        FencedDataSource.builder(database().dataSource()).claimsThrough(gate).build();
    return FenceUnderTest.of(scene.space(), claiming::fence, scene::write, scene::entries)
        .endsStaleLeaderships((leader, effect, _) ->
            leader.call(
                () -> FencedDataSourceContract.insert(scene, effect, leader.token().value())))
        .halfWrites(fateOfPassedWrites(), scene::beginWrite)
        .obstructedBy(gate::shut)
        .ofEveryElection();
  }
}
