package dev.incumbent.lab.simulation;

import dev.incumbent.core.access.Permission;
import dev.incumbent.core.access.Principal;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.internal.LockNames;
import dev.incumbent.lab.simulation.client.SimApplication;
import dev.incumbent.lab.simulation.fault.SimFault;
import dev.incumbent.lab.simulation.runtime.SeededRandom;
import dev.incumbent.lease.LeaseTimings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Everything that a seed determines before the run starts: the world's configuration and its fault
 * schedule.
 *
 * @param seed the seed of all random choices during the run
 */
public record SimScenario(long seed, Shape shape, List<SimFault> faults) {
  private static final List<SimFault.Kind> CLUSTER_FAULTS = kinds(SimFault.Scope.CLUSTER);
  private static final List<SimFault.Kind> STORE_FAULTS = kinds(SimFault.Scope.STORE);
  private static final int PERCENT_ON_A_STORE = 30;
  private static final int PERCENT_WITH_STALE_READS = 30;
  private static final int PERCENT_WITH_KEYS = 50;
  private static final int PERCENT_WITH_ADMIN_WORKLOAD = 20;
  private static final int PERCENT_WITH_LOG_BACKPRESSURE = 50;
  private static final int PERCENT_WITH_SEVERAL_FENCES = 30;
  private static final int PERCENT_WITH_FENCING = 30;
  private static final int PERCENT_WITH_DIRECTORY_ROLLBACK = 10;

  /** In every eleventh seed, from this one on, candidates survive outages. */
  private static final int FIRST_OUTAGE_SEED = 6;

  private static final int OUTAGE_SEED_PERIOD = 11;

  public SimScenario {
    faults = List.copyOf(faults);
  }

  /**
   * The configuration of a world.
   *
   * @param nodes the cluster's size, if the coordinator is a cluster
   * @param onSuspicionMask a bit for each process whose candidates are {@code ON_SUSPICION}
   * @param withinRateBound whether the drift of every clock is within the bound that leases assume
   * @param preferred whether the first process has a higher priority and asks to take over
   * @param faultPhaseMillis how long faults are injected
   * @param store the compare-and-set store that is the coordinator; empty for a cluster
   * @param keys whether leaders write to the cluster's key-value store, and processes read it
   * @param adminWorkload whether processes also send administrative queries and cleanups
   * @param logBackpressure whether the Raft log sometimes rejects entries while its node stays the
   *     leader
   * @param fences the number of fences of each election
   * @param fencingActions whether candidates also run fencing actions against their predecessors
   * @param maxOutageMillis for how long the {@code ON_SUSPICION} candidates survive an outage of
   *     the coordinator; 0 if they do not
   */
  public record Shape(
      int nodes,
      int processes,
      int elections,
      long ttlMillis,
      int onSuspicionMask,
      boolean withinRateBound,
      boolean healthChecked,
      boolean preferred,
      long lockDelayMillis,
      long faultPhaseMillis,
      Optional<StoreShape> store,
      boolean keys,
      boolean adminWorkload,
      boolean logBackpressure,
      int fences,
      boolean fencingActions,
      long maxOutageMillis) {
    public LeaseTimings timings() {
      return LeaseTimings.ofTtl(Duration.ofMillis(ttlMillis));
    }

    /** The number of the coordinator's machines. */
    int coordinatorMachines() {
      return store.isPresent() ? 1 : nodes;
    }

    /** The maximum TTL of a session. A restored cluster grants nothing for this long. */
    public long maxTtlMillis() {
      return ttlMillis + ttlMillis / 2;
    }

    /** This shape with candidates that survive outages, which rules out a lock delay. */
    private Shape withSurvivors(int mask, long newMaxOutageMillis) {
      return new Shape(
          nodes,
          processes,
          elections,
          ttlMillis,
          mask,
          withinRateBound,
          healthChecked,
          preferred,
          /* lockDelayMillis= */ 0,
          faultPhaseMillis,
          store,
          keys,
          adminWorkload,
          logBackpressure,
          fences,
          fencingActions,
          newMaxOutageMillis);
    }
  }

  /**
   * The capabilities of a compare-and-set store.
   *
   * @param pushesChanges whether it sends change notifications
   * @param pollMillis how often a waiting process polls a record
   * @param staleReads whether a read may return any earlier version of the record
   */
  public record StoreShape(boolean pushesChanges, long pollMillis, boolean staleReads) {}

  /**
   * The name of a process's candidates. In every fourth seed on a store, they are a lock's, unless
   * they survive outages.
   */
  public CandidateName candidate(long number) {
    boolean isLock = shape.store().isPresent() && seed % 4 == 1 && shape.maxOutageMillis() == 0;
    return new CandidateName("c" + number + (isLock ? LockNames.CANDIDATE_SUFFIX : ""));
  }

  /** Whether a separate database detects crashes, as in a fifth of the seeds with a store. */
  public boolean detectsCrashes() {
    return shape.store().isPresent() && seed > 0 && seed % 5 == 0;
  }

  /** Generates the scenario of a seed. */
  public static SimScenario of(long seed) {
    SeededRandom random = SeededRandom.of(seed, "scenario");
    Optional<StoreShape> store = store(seed);
    boolean keys = store.isEmpty() && SeededRandom.of(seed, "keys").chance(PERCENT_WITH_KEYS);
    int several = store.isEmpty() && seed % 2 == 0 ? SimApplication.JOB + 1 : 2;
    Shape shape =
        new Shape(
            /* nodes= */ random.chance(90) ? 3 : 5,
            /* processes= */ (int) random.between(2, 3),
            /* elections= */ random.chance(80) ? 1 : several,
            /* ttlMillis= */ random.between(5, 16) * 100,
            /* onSuspicionMask= */ (int) random.nextLong() & 7 & (int) random.nextLong(),
            /* withinRateBound= */ !random.chance(10),
            /* healthChecked= */ random.chance(10),
            /* preferred= */ random.chance(10),
            /* lockDelayMillis= */ random.chance(10) ? random.between(100, 500) : 0,
            /* faultPhaseMillis= */ random.between(4, 9) * 1_000,
            store,
            keys,
            /* adminWorkload= */ keys
                || (store.isPresent()
                    && SeededRandom.of(seed, "people").chance(PERCENT_WITH_ADMIN_WORKLOAD)),
            /* logBackpressure= */ keys
                && SeededRandom.of(seed, "refusals").chance(PERCENT_WITH_LOG_BACKPRESSURE),
            /* fences= */ SeededRandom.of(seed, "fences").chance(PERCENT_WITH_SEVERAL_FENCES)
                ? 3
                : 1,
            /* fencingActions= */ SeededRandom.of(seed, "fencing").chance(PERCENT_WITH_FENCING),
            /* maxOutageMillis= */ 0);
    List<SimFault> faults = faults(random, shape);
    if (store.isEmpty()) {
      directoryRollback(SeededRandom.of(seed, "folders"), shape).ifPresent(faults::add);
    }
    if (seed % OUTAGE_SEED_PERIOD == FIRST_OUTAGE_SEED) {
      SeededRandom outages = SeededRandom.of(seed, "outages");
      int mask = outages.chance(70) ? 7 : (int) outages.between(1, 3);
      shape = shape.withSurvivors(mask, outages.between(2, 8) * shape.ttlMillis());
      faults.addAll(longOutages(outages, shape));
    }
    faults.sort(Comparator.comparingLong(SimFault::atMillis));
    return new SimScenario(seed, shape, faults);
  }

  /** Outages of more than a TTL: one of the whole coordinator, and two for one process each. */
  private static List<SimFault> longOutages(SeededRandom random, Shape shape) {
    SimFault.Kind whole =
        shape.store().isPresent() ? SimFault.Kind.RECORDS_UNAVAILABLE : SimFault.Kind.POWER_LOSS;
    return Stream.of(whole, SimFault.Kind.PROCESS_ISOLATED, SimFault.Kind.PROCESS_ISOLATED)
        .map(kind ->
            new SimFault(
                random.between(500, shape.faultPhaseMillis() - 2 * shape.ttlMillis()),
                kind,
                random.index(64),
                random.index(64),
                random.between(shape.ttlMillis(), 5 * shape.ttlMillis())))
        .toList();
  }

  /** This fault occupies all nodes for a while, so it is chosen separately from the others. */
  private static Optional<SimFault> directoryRollback(SeededRandom random, Shape shape) {
    return random.chance(PERCENT_WITH_DIRECTORY_ROLLBACK)
        ? Optional.of(
            new SimFault(
                random.between(300, shape.faultPhaseMillis() / 2),
                SimFault.Kind.COPIED_FOLDER,
                random.index(64),
                0,
                random.between(500, 1_500)))
        : Optional.empty();
  }

  private static Optional<StoreShape> store(long seed) {
    SeededRandom random = SeededRandom.of(seed, "coordinator");
    if (!random.chance(PERCENT_ON_A_STORE)) {
      return Optional.empty();
    }
    boolean pushesChanges = random.chance(40);
    return Optional.of(
        new StoreShape(
            pushesChanges,
            pushesChanges ? random.between(200, 1_000) : random.between(40, 150),
            SeededRandom.of(seed, "stale reads").chance(PERCENT_WITH_STALE_READS)));
  }

  private static List<SimFault.Kind> kinds(SimFault.Scope scope) {
    return Arrays.stream(SimFault.Kind.values())
        .filter(kind -> kind.scope() == SimFault.Scope.ANY || kind.scope() == scope)
        .filter(kind -> kind != SimFault.Kind.COPIED_FOLDER)
        .toList();
  }

  private static List<SimFault> faults(SeededRandom random, Shape shape) {
    List<SimFault.Kind> kinds = shape.store().isPresent() ? STORE_FAULTS : CLUSTER_FAULTS;
    List<SimFault> faults = new ArrayList<>();
    long count = random.between(1, 8);
    for (int i = 0; i < count; i++) {
      SimFault.Kind kind = kinds.get(random.index(kinds.size()));
      faults.add(
          new SimFault(
              random.between(300, shape.faultPhaseMillis()),
              kind,
              random.index(64),
              random.index(64),
              random.between(20, random.chance(50) ? shape.ttlMillis() : 3 * shape.ttlMillis())));
    }
    return faults;
  }

  /** This scenario without the fault at that index. */
  public SimScenario without(int index) {
    List<SimFault> fewer = new ArrayList<>(faults);
    fewer.remove(index);
    return new SimScenario(seed, shape, fewer);
  }

  /** Whether each process has an administrator's credential, as in every tenth cluster. */
  public boolean usesCredentials() {
    return shape.store().isEmpty() && seed % 10 == 9;
  }

  /** The credential of the process on that machine. */
  public Principal credential(String machine) {
    return usesCredentials()
        ? new Principal(machine, List.of(Permission.ADMIN))
        : Principal.UNAUTHENTICATED;
  }
}
