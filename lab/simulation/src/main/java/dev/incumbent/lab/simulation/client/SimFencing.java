package dev.incumbent.lab.simulation.client;

import dev.incumbent.fencing.FencingAction;
import dev.incumbent.fencing.FencingStep;
import dev.incumbent.fencing.FencingTarget;
import dev.incumbent.lab.simulation.Exercised;
import dev.incumbent.lab.simulation.SimWorld;
import dev.incumbent.lab.simulation.runtime.Draw;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/**
 * A candidate's fencing actions, which reach its predecessors by the storage: the first must end
 * what a predecessor has begun to write, the second only tries to tell somebody. Both fail now and
 * then, until the world is calm.
 */
final class SimFencing implements FencingAction {
  private static final int PERCENT_THAT_FAIL = 10;

  private final SimWorld world;
  private final Draw draw;
  private final boolean must;

  private SimFencing(SimWorld world, Draw draw, boolean must) {
    this.world = world;
    this.draw = draw;
    this.must = must;
  }

  static List<FencingStep> steps(SimWorld world, SimClient client) {
    if (!world.scenario.shape().fencing()) {
      return List.of();
    }
    Draw draw = world.draw("fencing " + client);
    Duration timeout = world.scenario.shape().timings().ttl().dividedBy(2);
    return List.of(
        FencingStep.must(new SimFencing(world, draw, true), timeout),
        FencingStep.bestEffort(new SimFencing(world, draw, false), timeout));
  }

  @Override
  public String name() {
    return must ? "end-writes" : "tell";
  }

  @Override
  public void fence(FencingTarget target) throws IOException {
    if (!world.calm && draw.chance(PERCENT_THAT_FAIL)) {
      world.tally.count(Exercised.FENCING_FAILED);
      throw new IOException("it fails now and then");
    }
    if (must) {
      world.storage.endWrites(target.predecessor().grant());
      world.judge.promotions().fenced(target, name());
      world.tally.count(Exercised.PREDECESSOR_FENCED);
    }
  }
}
