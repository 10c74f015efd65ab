package dev.incumbent.fence.jdbc;

import java.sql.Connection;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * A random sequence of JDBC calls on one connection.
 *
 * @param leadsFrom the first call under the leadership; a transaction that is open there is adopted
 * @param claimAt the call before which a successor claims, in the run that has a successor
 */
record JdbcScript(long seed, int isolation, List<Call> calls, int leadsFrom, int claimAt) {
  enum Kind {
    INSERT(8),
    PREPARED_INSERT(2),
    UPDATE(2),
    SELECT(4),
    DUPLICATE_KEY(2),
    SYNTAX_ERROR(1),
    ADD_INSERT(3),
    ADD_DUPLICATE_KEY(1),
    ADD_DDL(1),
    ADD_COMMIT(1),
    EXECUTE_BATCH(5),
    PREPARED_BATCH(1),
    SAVEPOINT(5),
    SQL_SAVEPOINT(3),
    ROLLBACK_TO_SAVEPOINT(7),
    RELEASE_SAVEPOINT(5),
    COMMIT(4),
    ROLLBACK(3),
    AUTOCOMMIT_ON(2),
    AUTOCOMMIT_OFF(6),
    SET_ISOLATION(2),
    DDL(1),
    TEMPORARY_TABLE(1),
    SQL_BOUNDARY(1),
    /** On SQLite, which has no deadlocks, {@code INSERT OR ROLLBACK}. */
    DEADLOCK(2),
    FAILING_BATCH(2),
    GENERATED_KEYS(2),
    WARNING(2),
    DEALLOCATE_ALL(1),
    CONCURRENT_WRITE(0),
    ADDED_COLUMN(0),
    DEFERRED_TRIGGER(0),
    SQL_AUTOCOMMIT_OFF(0),
    KILLED_SESSION(0);

    private final int weight;

    Kind(int weight) {
      this.weight = weight;
    }
  }

  /**
   * @param id unique in its script
   * @param choice selects a savepoint, an isolation level or a statement's text
   */
  record Call(Kind kind, int id, int choice) {
    <T> T choose(List<T> options) {
      return options.get(choice % options.size());
    }

    @Override
    public String toString() {
      return id + ":" + kind;
    }
  }

  private static final List<Kind> ANY =
      Stream.of(Kind.values()).flatMap(it -> Stream.generate(() -> it).limit(it.weight)).toList();

  /** These leave a healthy transaction with savepoints, and a pending batch, to the leader. */
  private static final List<Kind> BEFORE_LEADING =
      List.of(
          Kind.INSERT,
          Kind.SELECT,
          Kind.SAVEPOINT,
          Kind.SQL_SAVEPOINT,
          Kind.SAVEPOINT,
          Kind.ADD_INSERT,
          Kind.ADD_DDL,
          Kind.ADD_COMMIT);

  /** Calls that need a certain state. Each script ends with one list, so few seeds cover all. */
  private static final List<List<Kind>> ENDINGS =
      List.of(
          List.of(Kind.AUTOCOMMIT_OFF, Kind.CONCURRENT_WRITE, Kind.COMMIT, Kind.KILLED_SESSION),
          List.of(
              Kind.AUTOCOMMIT_ON,
              Kind.ADDED_COLUMN,
              Kind.DEALLOCATE_ALL,
              Kind.GENERATED_KEYS,
              Kind.FAILING_BATCH,
              Kind.WARNING,
              Kind.DEFERRED_TRIGGER,
              Kind.SQL_AUTOCOMMIT_OFF,
              Kind.KILLED_SESSION),
          List.of(Kind.AUTOCOMMIT_OFF, Kind.DEFERRED_TRIGGER, Kind.INSERT, Kind.KILLED_SESSION));

  static JdbcScript generate(long seed, Database database) {
    Random random = new Random(new Random(seed).nextLong());
    int leadsFrom = random.nextBoolean() ? 0 : 2 + random.nextInt(5);
    List<Kind> kinds = new ArrayList<>();
    kinds.add(random.nextInt(5) == 0 ? Kind.INSERT : Kind.AUTOCOMMIT_OFF);
    while (kinds.size() < leadsFrom + 30) {
      List<Kind> options = kinds.size() < leadsFrom ? BEFORE_LEADING : ANY;
      Kind kind = options.get(random.nextInt(options.size()));
      // Drivers disagree about a savepoint in autocommit mode.
      if (kinds.size() >= leadsFrom
          || kind != Kind.SAVEPOINT
          || kinds.contains(Kind.AUTOCOMMIT_OFF)) {
        kinds.add(kind);
      }
    }
    kinds.addAll(List.of(Kind.COMMIT, Kind.ROLLBACK));
    kinds.addAll(ENDINGS.get(Math.floorMod(seed, ENDINGS.size())));
    List<Call> calls = new ArrayList<>();
    kinds.forEach(kind -> calls.add(new Call(kind, calls.size(), random.nextInt(1_000))));
    List<Integer> levels = isolationLevels(database);
    int isolation = levels.get(Math.floorMod(seed, levels.size()));
    return new JdbcScript(seed, isolation, calls, leadsFrom, leadsFrom + random.nextInt(30));
  }

  static List<Integer> isolationLevels(Database database) {
    TreeSet<Integer> levels = new TreeSet<>(database.isolationLevels());
    levels.add(Connection.TRANSACTION_READ_UNCOMMITTED);
    return List.copyOf(levels);
  }

  boolean isPooled() {
    return seed % 5 < 3;
  }

  boolean hasDeadlock() {
    return calls.stream().anyMatch(call -> call.kind() == Kind.DEADLOCK);
  }

  @Override
  public String toString() {
    return "-Dfence.seed=%s (isolation %s, leads from call %s)"
        .formatted(seed, isolation, leadsFrom);
  }
}
