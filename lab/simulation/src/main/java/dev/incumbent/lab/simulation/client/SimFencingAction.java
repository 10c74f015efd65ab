package dev.incumbent.lab.simulation.client;

import dev.incumbent.fencing.FencingAction;
import dev.incumbent.fencing.FencingStep;
import dev.incumbent.fencing.FencingTarget;
import dev.incumbent.lab.simulation.Exercised;
import dev.incumbent.lab.simulation.SimEnvironment;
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

  private final SimEnvironment environment;
  private final SeededRandom random;
  private final boolean mandatory;

  private SimFencingAction(SimEnvironment environment, SeededRandom random, boolean mandatory) {
    this.environment = environment;
    this.random = random;
    this.mandatory = mandatory;
  }

  static List<FencingStep> steps(SimEnvironment environment, SimClient client) {
    if (!environment.scenario.shape().fencingActions()) {
      return List.of();
    }
    SeededRandom random = environment.random("fencing " + client);
    Duration timeout = environment.scenario.shape().timings().ttl().dividedBy(2);
    return List.of(
        FencingStep.must(new SimFencingAction(environment, random, true), timeout),
        FencingStep.bestEffort(new SimFencingAction(environment, random, false), timeout));
  }

  @Override
  public String name() {
    return mandatory ? "end-writes" : "tell";
  }

  @Override
  public void fence(FencingTarget target) throws IOException {
    if (!environment.faultFree && random.chance(FAILURE_PERCENT)) {
      environment.tally.count(Exercised.FENCING_FAILED);
      throw new IOException("it fails now and then");
    }
    if (mandatory) {
      environment.storage.abortTransactions(target.predecessor().grant());
      environment.invariants.promotions().onFenced(target, name());
      environment.tally.count(Exercised.PREDECESSOR_FENCED);
    }
  }
}
