package dev.incumbent.lab.simulation;

import dev.incumbent.lab.simulation.fault.SimFault;
import dev.incumbent.lab.simulation.runtime.Draw;
import dev.incumbent.lease.LeaseTimings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * What a seed draws before anything runs: the world's shape, and its schedule of faults.
 *
 * @param seed of everything that is drawn while it runs
 */
public record SimScenario(long seed, Shape shape, List<SimFault> faults) {
  private static final List<SimFault.Kind> OF_CLUSTERS = kinds(SimFault.Of.CLUSTER);
  private static final List<SimFault.Kind> OF_RECORDS = kinds(SimFault.Of.RECORDS);
  private static final int PERCENT_OVER_RECORDS = 30;
  private static final int PERCENT_WITH_STALE_READS = 30;
  private static final int PERCENT_WITH_KEYS = 50;
  private static final int PERCENT_WITH_PEOPLE = 20;
  private static final int PERCENT_WITH_REFUSALS = 50;
  private static final int PERCENT_WITH_SEVERAL_FENCES = 30;
  private static final int PERCENT_WITH_FENCING = 30;
  private static final int PERCENT_WITH_A_COPIED_FOLDER = 10;

  public SimScenario {
    faults = List.copyOf(faults);
  }

  /**
   * How the world is made.
   *
   * @param suspected a bit for each process whose candidates are {@code ON_SUSPICION}
   * @param withinRateBound whether all clocks' rates are within the bound
   * @param preferred whether the first process has a higher priority and asks for the lead
   * @param nodes of the cluster, if there is one
   * @param activeMillis how long faults go on
   * @param records the store of records that is the coordinator, if no cluster is
   * @param keys whether leaders use the cluster's own storage, and processes read it
   * @param people whether people look at elections and tidy up after them
   * @param refusals whether a log takes nothing now and then, though its node goes on leading
   * @param fences how many an election has
   * @param fencing whether candidates fence their predecessors by actions, too
   */
  public record Shape(
      int nodes,
      int processes,
      int elections,
      long ttlMillis,
      int suspected,
      boolean withinRateBound,
      boolean healthChecked,
      boolean preferred,
      long lockDelayMillis,
      long activeMillis,
      Optional<RecordShape> records,
      boolean keys,
      boolean people,
      boolean refusals,
      int fences,
      boolean fencing) {
    public LeaseTimings timings() {
      return LeaseTimings.ofTtl(Duration.ofMillis(ttlMillis));
    }

    /** How many machines are the coordinator's. */
    int coordinatorMachines() {
      return records.isPresent() ? 1 : nodes;
    }

    /** The longest time to live of a session: a restored cluster holds off for as long. */
    public long maxTtlMillis() {
      return ttlMillis + ttlMillis / 2;
    }
  }

  /**
   * How a store of records is made.
   *
   * @param pushes whether it tells of changes
   * @param pollMillis how often a record is read that somebody waits for
   * @param staleReads whether a read may show the record as it was at any time
   */
  public record RecordShape(boolean pushes, long pollMillis, boolean staleReads) {}

  /** The scenario of a seed. */
  public static SimScenario of(long seed) {
    Draw draw = Draw.of(seed, "scenario");
    Optional<RecordShape> records = records(seed);
    boolean keys = records.isEmpty() && Draw.of(seed, "keys").chance(PERCENT_WITH_KEYS);
    Shape shape =
        new Shape(
            draw.chance(90) ? 3 : 5,
            (int) draw.between(2, 3),
            draw.chance(80) ? 1 : 2,
            draw.between(5, 16) * 100,
            (int) draw.nextLong() & 7 & (int) draw.nextLong(),
            !draw.chance(10),
            draw.chance(10),
            draw.chance(10),
            draw.chance(10) ? draw.between(100, 500) : 0,
            draw.between(4, 9) * 1_000,
            records,
            keys,
            keys || (records.isPresent() && Draw.of(seed, "people").chance(PERCENT_WITH_PEOPLE)),
            keys && Draw.of(seed, "refusals").chance(PERCENT_WITH_REFUSALS),
            Draw.of(seed, "fences").chance(PERCENT_WITH_SEVERAL_FENCES) ? 3 : 1,
            Draw.of(seed, "fencing").chance(PERCENT_WITH_FENCING));
    List<SimFault> faults = faults(draw, shape);
    if (records.isEmpty()) {
      copiedFolder(Draw.of(seed, "folders"), shape).ifPresent(faults::add);
    }
    faults.sort(Comparator.comparingLong(SimFault::atMillis));
    return new SimScenario(seed, shape, faults);
  }

  /** It takes all nodes for a while, and so is not one among others. */
  private static Optional<SimFault> copiedFolder(Draw draw, Shape shape) {
    return draw.chance(PERCENT_WITH_A_COPIED_FOLDER)
        ? Optional.of(
            new SimFault(
                draw.between(300, shape.activeMillis() / 2),
                SimFault.Kind.COPIED_FOLDER,
                draw.index(64),
                0,
                draw.between(500, 1_500)))
        : Optional.empty();
  }

  private static Optional<RecordShape> records(long seed) {
    Draw draw = Draw.of(seed, "coordinator");
    if (!draw.chance(PERCENT_OVER_RECORDS)) {
      return Optional.empty();
    }
    boolean pushes = draw.chance(40);
    return Optional.of(
        new RecordShape(
            pushes,
            pushes ? draw.between(200, 1_000) : draw.between(40, 150),
            Draw.of(seed, "stale reads").chance(PERCENT_WITH_STALE_READS)));
  }

  private static List<SimFault.Kind> kinds(SimFault.Of of) {
    return Arrays.stream(SimFault.Kind.values())
        .filter(kind -> kind.of() == SimFault.Of.ANY || kind.of() == of)
        .filter(kind -> kind != SimFault.Kind.COPIED_FOLDER)
        .toList();
  }

  private static List<SimFault> faults(Draw draw, Shape shape) {
    List<SimFault.Kind> kinds = shape.records().isPresent() ? OF_RECORDS : OF_CLUSTERS;
    List<SimFault> faults = new ArrayList<>();
    long number = draw.between(1, 8);
    for (int i = 0; i < number; i++) {
      SimFault.Kind kind = kinds.get(draw.index(kinds.size()));
      faults.add(
          new SimFault(
              draw.between(300, shape.activeMillis()),
              kind,
              draw.index(64),
              draw.index(64),
              draw.between(20, draw.chance(50) ? shape.ttlMillis() : 3 * shape.ttlMillis())));
    }
    return faults;
  }

  /** The same without one of its faults. */
  SimScenario without(int fault) {
    List<SimFault> fewer = new ArrayList<>(faults);
    fewer.remove(fault);
    return new SimScenario(seed, shape, fewer);
  }

  /** The same in another shape. */
  SimScenario shaped(Shape other) {
    return new SimScenario(seed, other, faults);
  }
}
