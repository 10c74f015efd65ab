package dev.incumbent.lab.simulation.renewals;

import dev.incumbent.lab.simulation.renewals.Fault.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;

/** Injects a fault at the next write that is a certain step of the protocol. */
final class StepTriggers implements VersionedStore.Listener {
  private final IdleWorld world;
  private final Faults faults;
  private final List<Fault> armed = new ArrayList<>();
  private final TreeSet<String> betweenHints = new TreeSet<>();

  StepTriggers(IdleWorld world, Faults faults) {
    this.world = world;
    this.faults = faults;
  }

  /** Also wakes the election's record, so that the steps occur again. */
  void arm(Fault fault) {
    armed.add(fault);
    world.running().getFirst().replica.touch(faults.electionOf(fault).name());
    faults.at(3 * world.plan.ttlMillis(), () -> armed.remove(fault));
  }

  @Override
  public void onArrival(Version current, Version next) {
    if (armed.isEmpty()) {
      return;
    }
    Step step = stepOf(current, next);
    ClientProcess writer = Objects.requireNonNull(world.processes.get(next.writer));
    for (Fault fault : List.copyOf(armed)) {
      if (fault.step() == step && writer.isUp()) {
        armed.remove(fault);
        for (Reached it : Reached.values()) {
          world.journal.reach(it, it.name().matches("(FAULT|" + fault.kind() + ")_AT_" + step));
        }
        if (fault.delayMillis() == 0) {
          faults.inject(fault, writer);
        } else {
          faults.at(fault.delayMillis(), () -> faults.inject(fault, writer));
        }
      }
    }
  }

  private Step stepOf(Version current, Version next) {
    if (next.isEnded()) {
      return Step.CHAIN_END;
    } else if (next.heartbeat().isPresent()) {
      return betweenHints.contains(next.writer) ? Step.HEARTBEAT_BETWEEN_HINTS : Step.NONE;
    } else if (next.hint().isEmpty() || !next.holder().equals(next.writer)) {
      return Step.NONE;
    } else if (!next.hint().equals(current.hint())) {
      betweenHints.add(next.writer);
      return Step.FIRST_HINT;
    }
    return betweenHints.remove(next.writer) ? Step.SECOND_HINT : Step.NONE;
  }
}
