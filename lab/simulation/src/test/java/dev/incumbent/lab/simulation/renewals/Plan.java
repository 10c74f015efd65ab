package dev.incumbent.lab.simulation.renewals;

import dev.incumbent.lab.simulation.renewals.Fault.Kind;
import dev.incumbent.lab.simulation.renewals.Fault.Step;
import dev.incumbent.lab.simulation.renewals.port.Mode;
import dev.incumbent.lab.simulation.runtime.SeededRandom;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.IntStream;

/**
 * Everything that a seed determines before the run starts. Most seeds have long TTLs, so that ten
 * idle minutes cost few events.
 *
 * @param ttlMillis the shortest TTL of any process
 * @param polls whether a holder reads its quiescent records, as on a SQL database
 */
record Plan(
    long seed,
    long ttlMillis,
    Notifications notifications,
    boolean polls,
    Store store,
    List<Election> elections,
    List<Member> members,
    List<Episode> episodes) {
  static final long LONG_QUIET_MILLIS = 11 * 60_000;

  private static final List<Kind> AT_A_STEP =
      List.of(
          Kind.CRASH,
          Kind.CRASH,
          Kind.LATE_REPLIES,
          Kind.LATE_REPLIES,
          Kind.LATE_WRITES,
          Kind.RESTORE,
          Kind.RESTORE,
          Kind.FAILOVER,
          Kind.PAUSE);

  /** These are chosen more often than the others. */
  private static final List<Kind> FREQUENT =
      List.of(
          Kind.CRASH,
          Kind.NEAR_MISS,
          Kind.NEAR_MISS_AFTER_RESTORE,
          Kind.RESTORE,
          Kind.REVOCATION,
          Kind.PARTITION,
          Kind.OUTAGE);

  /** These need quiescent records and two standbys, so some seeds start with one of them alone. */
  private static final List<Kind> AIMED =
      List.of(
          Kind.NEAR_MISS,
          Kind.NEAR_MISS_AFTER_RESTORE,
          Kind.SLOT_THEFT,
          Kind.SLOT_THEFT,
          Kind.RIVAL_REQUESTS,
          Kind.HEARTBEAT_READS_FAIL,
          Kind.HEARTBEATS_HIDDEN);

  /** Later kinds are left out, so that a seed keeps its plan. */
  private static final List<Kind> ANY = List.copyOf(EnumSet.range(Kind.CRASH, Kind.HEARTBEAT_NAME));

  /** What can change a record without its holder. */
  private static final List<Kind> UNANNOUNCED =
      List.of(
          Kind.RECORD_LOST,
          Kind.DELETED_AFTER_A_READ,
          Kind.REVOCATION,
          Kind.REVOCATION,
          Kind.HAND_OVER,
          Kind.RESTORE,
          Kind.FAILOVER);

  enum Notifications {
    ON,
    /** One in 30 is lost unnoticed. */
    LOSSY,
    /** The store claims to send them, but none arrives, as behind a pooler. */
    POOLED,
    OFF
  }

  /** What the store's notifications can do. */
  enum Store {
    NAMES,
    /** It omits those of quiet writes, as PostgreSQL does. */
    HINTS,
    /** They can carry the record, and liveness locks are borrowed, as on etcd. */
    WATCHES
  }

  record Election(String name, Mode mode) {}

  /**
   * A process, across its restarts.
   *
   * @param campaigns the indexes of its elections; empty for a monitor
   */
  record Member(
      boolean sharesRenewals, long ttlMillis, List<Integer> campaigns, boolean startsAtOnce) {}

  /** Some faults at about the same time, and the quiet phase that follows the recovery. */
  record Episode(List<Fault> faults, long quietMillis) {}

  static Plan of(long seed) {
    SeededRandom random = SeededRandom.of(seed, "plan");
    long ttlMillis = 1_000 * (random.chance(30) ? random.between(2, 4) : random.between(30, 60));
    int count = (int) (random.chance(92) ? random.between(1, 3) : random.between(4, 6));
    count = random.chance(1) ? 24 : count;
    Notifications notifications =
        random.chance(70)
            ? Notifications.ON
            : random.chance(75) ? Notifications.LOSSY : Notifications.values()[2 + random.index(2)];
    boolean isAimed = random.chance(30);
    List<Election> elections = elections(random, isAimed ? Math.max(2, count) : count, ttlMillis);
    List<Episode> episodes = new ArrayList<>();
    boolean mayBeLong = ttlMillis >= 45_000 && count <= 6;
    if (isAimed) {
      episodes.add(
          new Episode(List.of(aimedFault(random, aimedKind(random, elections), ttlMillis)), 0));
    }
    for (long i = isAimed ? 1 : random.between(1, 2); i > 0; i--) {
      List<Fault> faults = faults(random, ttlMillis);
      boolean isLong = mayBeLong && random.chance(20);
      mayBeLong &= !isLong;
      long quietMillis = isLong ? LONG_QUIET_MILLIS : random.between(0, ttlMillis);
      episodes.add(new Episode(faults, quietMillis));
    }
    return new Plan(
        seed,
        ttlMillis,
        notifications,
        false,
        store(random, notifications, elections),
        elections,
        members(random, elections.size(), ttlMillis, isAimed),
        episodes);
  }

  /**
   * The seed's plan on a store that shares renewals by polling: as MySQL, as PostgreSQL behind a
   * pooler, or with only some processes behind one. It starts with a change of a quiescent record,
   * often while the holder's reads are late.
   */
  static Plan polling(long seed) {
    Plan plan = of(seed);
    SeededRandom random = SeededRandom.of(seed, "polling");
    Notifications notifications =
        random.chance(50)
            ? Notifications.OFF
            : random.chance(50) ? Notifications.POOLED : Notifications.ON;
    Store store = plan.watches() ? Store.HINTS : plan.store;
    return plan.afterAChange(random, notifications, true, store);
  }

  /** The same on a store that reports deletions, as etcd and ZooKeeper do. */
  static Plan watching(long seed) {
    Plan plan = of(seed);
    return plan.afterAChange(
        SeededRandom.of(seed, "watching"), Notifications.ON, false, plan.store);
  }

  private Plan afterAChange(
      SeededRandom random, Notifications notified, boolean isPolled, Store kindOfStore) {
    long atMillis = random.between(2 * ttlMillis, 3 * ttlMillis);
    int election = random.index(64);
    List<Fault> faults = new ArrayList<>();
    if (random.chance(50)) {
      long earlierMillis = atMillis - random.between(0, ttlMillis / 2);
      faults.add(
          new Fault(Kind.LATE_READS, Step.NONE, earlierMillis, election, 1 << 10, ttlMillis));
    }
    Kind kind = UNANNOUNCED.get(random.index(UNANNOUNCED.size()));
    faults.add(new Fault(kind, Step.NONE, atMillis, election, random.index(1 << 12), ttlMillis));
    List<Episode> all = new ArrayList<>(episodes);
    all.add(0, new Episode(faults, 2 * ttlMillis));
    return new Plan(seed, ttlMillis, notified, isPolled, kindOfStore, elections, members, all);
  }

  /**
   * From how many idle leaderships a member shares without having been asked to; empty if it was
   * asked. With two, a single wake-up often stops the chain.
   */
  OptionalInt defaultThreshold() {
    return seed % 5 < 3 ? OptionalInt.empty() : OptionalInt.of(polls && seed % 5 == 4 ? 2 : 1);
  }

  /** If the store polls and has notifications, every second member is behind a pooler. */
  Notifications notificationsOf(Seat seat) {
    boolean isPooled = polls && notifications == Notifications.ON && seat.number() % 2 == 1;
    return isPooled ? Notifications.POOLED : notifications;
  }

  /** Whether every notification reaches every process, unless a fault prevents it. */
  boolean notifiesAll() {
    return notifications == Notifications.ON && !polls;
  }

  private static Store store(
      SeededRandom random, Notifications notifications, List<Election> elections) {
    boolean hasLocks = elections.stream().anyMatch(it -> it.mode() == Mode.FAST_FAILOVER);
    return notifications != Notifications.OFF && random.chance(hasLocks ? 60 : 35)
        ? Store.WATCHES
        : Store.values()[random.index(2)];
  }

  /** Fast failover probes every 50 ms, so only seeds with short TTLs have it. */
  private static List<Election> elections(SeededRandom random, int count, long ttlMillis) {
    boolean fastFailover = ttlMillis < 20_000 && random.chance(50);
    List<Election> elections = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      Mode mode = random.chance(65) ? Mode.AFTER_LEASE : Mode.ON_SUSPICION;
      mode = random.chance(12) ? Mode.SURVIVES_OUTAGES : mode;
      mode = fastFailover && random.chance(60) ? Mode.FAST_FAILOVER : mode;
      elections.add(new Election((i > 0 && random.chance(4) ? "job/e" : "e") + i, mode));
    }
    return elections;
  }

  private static List<Member> members(
      SeededRandom random, int elections, long ttlMillis, boolean isAimed) {
    List<Member> members = new ArrayList<>();
    members.add(new Member(random.chance(50), ttlMillis, List.of(), true));
    boolean sameTtl = !isAimed && random.chance(70);
    long count = isAimed ? 3 : random.between(2, 3);
    for (int i = 0; i < count; i++) {
      int percent = i == 0 ? 100 : 85;
      int always = random.index(elections);
      members.add(
          new Member(
              i == 0 || random.chance(85),
              sameTtl || (isAimed && i == 0)
                  ? ttlMillis
                  : longerTtl(ttlMillis, isAimed ? 1 : random.index(3)),
              IntStream.range(0, elections)
                  .filter(it -> it == always || random.chance(percent))
                  .boxed()
                  .toList(),
              i == 0 || random.chance(90)));
    }
    return members;
  }

  private static Kind aimedKind(SeededRandom random, List<Election> elections) {
    boolean survives = elections.stream().anyMatch(it -> it.mode() == Mode.SURVIVES_OUTAGES);
    return survives && random.chance(40) ? Kind.OUTAGE : AIMED.get(random.index(AIMED.size()));
  }

  private static Fault aimedFault(SeededRandom random, Kind kind, long ttlMillis) {
    return new Fault(
        kind,
        Step.NONE,
        random.between(ttlMillis, 2 * ttlMillis),
        random.index(64),
        (1 << 10) + random.index(3 << 10),
        random.between(ttlMillis, 2 * ttlMillis));
  }

  private static List<Fault> faults(SeededRandom random, long ttlMillis) {
    List<Fault> faults = new ArrayList<>();
    int election = random.index(64);
    long spreadMillis = random.chance(50) ? ttlMillis / 4 : 2 * ttlMillis;
    for (long i = random.between(1, 5); i > 0; i--) {
      List<Kind> kinds = ANY;
      kinds = random.chance(30) ? FREQUENT : kinds;
      Step step = random.chance(20) ? Step.values()[1 + random.index(4)] : Step.NONE;
      kinds = step == Step.NONE ? kinds : AT_A_STEP;
      long afterStepMillis =
          random.chance(40) ? 0 : random.between(1, random.chance(50) ? 20 : ttlMillis / 3);
      faults.add(
          new Fault(
              kinds.get(random.index(kinds.size())),
              step,
              step == Step.NONE ? random.between(0, spreadMillis) : afterStepMillis,
              random.chance(70) ? election : random.index(64),
              random.index(1 << 12),
              random.between(10, random.chance(50) ? ttlMillis / 2 : 3 * ttlMillis)));
    }
    return faults;
  }

  /** That TTL, one and a half times it or twice it, up to the longest that a store allows. */
  static long longerTtl(long ttlMillis, int variant) {
    return Math.min(60_000, ttlMillis * (2 + variant % 3) / 2);
  }

  /**
   * Whether the candidates have a preference, with an interval of two of their TTLs. All priorities
   * are equal, so they never have anything to ask for.
   */
  boolean prefers() {
    return seed % 3 == 2;
  }

  boolean watches() {
    return store == Store.WATCHES;
  }

  /**
   * How often a client polls without notifications: a second with the default TTL. As on MySQL, a
   * store that has none and shares renewals is polled several times between two renewals.
   */
  long pollMillis() {
    return ttlMillis / (polls && notifications == Notifications.OFF ? 15 : 5);
  }

  /** The plans that lack one fault, or the last episode. */
  List<Plan> smaller() {
    List<Plan> plans = new ArrayList<>();
    if (!episodes.isEmpty()) {
      plans.add(with(episodes.subList(0, episodes.size() - 1)));
    }
    for (int i = 0; i < episodes.size(); i++) {
      for (Fault fault : episodes.get(i).faults()) {
        List<Fault> faults = new ArrayList<>(episodes.get(i).faults());
        faults.remove(fault);
        List<Episode> changed = new ArrayList<>(episodes);
        changed.set(i, new Episode(faults, episodes.get(i).quietMillis()));
        plans.add(with(changed));
      }
    }
    return plans;
  }

  private Plan with(List<Episode> others) {
    return new Plan(seed, ttlMillis, notifications, polls, store, elections, members, others);
  }
}
