package dev.incumbent.lab.simulation.client;

import dev.incumbent.fencing.FencingAction;
import dev.incumbent.fencing.FencingStep;
import dev.incumbent.fencing.FencingTarget;
import dev.incumbent.lab.simulation.Exercised;
import dev.incumbent.lab.simulation.SimWorld;
import dev.incumbent.lab.simulation.runtime.SeededRandom;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/**
 * A candidate's two fencing actions, which reach its predecessors through the storage. The
 * mandatory one aborts a predecessor's open transactions, and the best-effort one stands for a
 * notification. Both fail occasionally until the faults have healed.
 */
final class SimFencingAction implements FencingAction {
  private static final int FAILURE_PERCENT = 10;

  private final SimWorld world;
  private final SeededRandom random;
  private final boolean mandatory;

  private SimFencingAction(SimWorld world, SeededRandom random, boolean mandatory) {
    this.world = world;
    this.random = random;
    this.mandatory = mandatory;
  }

  static List<FencingStep> steps(SimWorld world, SimClient client) {
    if (!world.scenario.shape().fencingActions()) {
      return List.of();
    }
    SeededRandom random = world.random("fencing " + client);
    Duration timeout = world.scenario.shape().timings().ttl().dividedBy(2);
    return List.of(
        FencingStep.must(new SimFencingAction(world, random, true), timeout),
        FencingStep.bestEffort(new SimFencingAction(world, random, false), timeout));
  }

  @Override
  public String name() {
    return mandatory ? "end-writes" : "tell";
  }

  @Override
  public void fence(FencingTarget target) throws IOException {
    if (!world.faultFree && random.chance(FAILURE_PERCENT)) {
      world.tally.count(Exercised.FENCING_FAILED);
      throw new IOException("it fails now and then");
    }
    if (mandatory) {
      world.storage.abortTransactions(target.predecessor().grant());
      world.invariants.promotions().onFenced(target, name());
      world.tally.count(Exercised.PREDECESSOR_FENCED);
    }
  }
}
