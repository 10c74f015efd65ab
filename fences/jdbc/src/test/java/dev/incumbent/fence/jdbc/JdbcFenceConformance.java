package dev.incumbent.fence.jdbc;

import dev.incumbent.kit.fence.FenceKit;
import dev.incumbent.kit.fence.FenceUnderTest;
import dev.incumbent.kit.fence.FenceUnderTest.PassedWrites;

/** The kit over one scope and its ledger. */
abstract class JdbcFenceConformance extends FenceKit {
  abstract Database database();

  PassedWrites fateOfPassedWrites() {
    return PassedWrites.ENDED;
  }

  @Override
  protected final FenceUnderTest fence() throws Exception {
    Scene scene = Scene.created(database());
    GatedDataSource gate = new GatedDataSource(database().dataSource());
    JdbcFence fence = JdbcFence.of(gate, scene.scope(), "ledger");
    FenceUnderTest tested =
        FenceUnderTest.of(
                Scene.SPACE,
                () -> JdbcFence.of(gate, scene.scope(), "ledger"),
                (writer, effect) -> Writes.write(fence, scene, Scene.writer(writer), effect),
                scene::ledger)
            .endsStaleLeaderships(Writes.asLeader(fence, scene))
            .halfWrites(fateOfPassedWrites(), scene::writeHalf)
            .losesWriteReplies(
                (writer, it) -> LostCommitReply.write(database(), scene, Scene.writer(writer), it),
                effect -> LostCommitReply.count(database(), scene, effect))
            .lostBy(scene::loseRow)
            .obstructedBy(gate::shut);
    return switch (database().dialect()) {
      case POSTGRESQL, MYSQL, MARIADB -> tested.busyWriters(64);
      case H2, SQLITE -> tested; // Their writes cannot overlap.
    };
  }
}
