package dev.incumbent.fence.jdbc;

import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Names;
import dev.incumbent.election.internal.ElectionKind;
import java.text.Normalizer;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Generates the SQL that makes PostgreSQL reject every write to a table that does not carry the
 * grant of the fence's latest claim, whatever the client.
 *
 * <p>Guarantees: <a href="{@docRoot}/guarantees.html#S-14">S-14</a>. {@link FencedDataSource} and
 * {@link JdbcFence} pass the grant by themselves. Any other write fails with the SQL state {@value
 * #NO_GRANT}, {@value #STALE_GRANT} or {@value #OTHER_SCOPE}.
 *
 * <p>Not guaranteed: that the writer's lease is still valid, that a shard or a lock's holder writes
 * only its own rows, or anything against a user of the database who intends to get around the
 * trigger.
 *
 * <p>Immutable. An invalid name causes an {@link IllegalArgumentException}.
 *
 * <p>Writes through a view, a function or another trigger are checked. So is a cascading foreign
 * key, even if no row refers to the changed one. An ordinary table is checked once per statement,
 * with no round trip.
 *
 * <p>Partitions and inheritance children that existed when you protected the table are checked. A
 * later partition is too, except for {@code TRUNCATE}, and a later inheritance child only through
 * the parent. If you protected only a partition, writes through its parent are checked, unless it
 * was attached later.
 *
 * <p>A transaction that a successor's claim has terminated gets {@code 57P01}. Above READ
 * COMMITTED, a claim can cause a serialization failure ({@code 40001}), whose retry gets {@value
 * #STALE_GRANT}.
 *
 * <p>A transaction presents one grant. After {@link JdbcFence#check} for two leaderships, that is
 * the later one.
 */
public final class TableProtection {
  /** The SQL state of a write without a grant. */
  public static final String NO_GRANT = "IN001";

  /** The SQL state of a write whose grant is not that of the latest claim. */
  public static final String STALE_GRANT = "IN002";

  /** The SQL state of a write from a scope that the table does not permit. */
  public static final String OTHER_SCOPE = "IN003";

  /** A kind of write. {@code COPY}, {@code MERGE} and upserts count as the kinds they can cause. */
  public enum Operation {
    INSERT,
    UPDATE,
    /** Implies {@link #TRUNCATE}. */
    DELETE,
    TRUNCATE
  }

  private final String table;
  private final List<String> scopes;
  private final boolean permitsLocks;
  private final Set<Operation> operations;
  private final Optional<String> schema;

  private TableProtection(
      String table,
      List<String> scopes,
      boolean permitsLocks,
      Set<Operation> operations,
      Optional<String> schema) {
    this.table = table;
    this.scopes = scopes;
    this.permitsLocks = permitsLocks;
    this.operations = operations;
    this.schema = schema;
  }

  /**
   * Returns a protection of all operations that permits no writer yet.
   *
   * @param table the name as you write it in SQL, such as {@code shop."Order"}
   */
  public static TableProtection of(String table) {
    return new TableProtection(
        Names.require("table name", table),
        List.of(),
        false,
        EnumSet.allOf(Operation.class),
        Optional.empty());
  }

  /** Also permits the leader of an election whose fence has the election's name as its scope. */
  public TableProtection election(String name) {
    return scope(new ElectionName(name).composed().value());
  }

  /** Also permits the runs of a scheduled job. */
  public TableProtection job(String name) {
    return election(ElectionKind.JOB_PREFIX + Names.require("job name", name));
  }

  /**
   * Also permits the handlers of an application's queued jobs.
   *
   * @param application its name, such as {@code spring.application.name}; empty if it has none
   */
  public TableProtection queue(String application) {
    String prefix = ElectionKind.queueSlotPrefix(application);
    return permit(Normalizer.normalize(prefix, Normalizer.Form.NFC), permitsLocks);
  }

  /** Also permits the owner of any shard of a group. */
  public TableProtection shards(String group) {
    String name = new ElectionName(Names.require("shard group name", group)).composed().value();
    return permit(name + ProtectionSql.SHARDS, permitsLocks);
  }

  /**
   * Also permits the holder of any key of a lock group. For a lock without keys, use {@link
   * #election}.
   */
  public TableProtection locks(String group) {
    String name = new ElectionName(Names.require("lock group name", group)).composed().value();
    return permit(name + ProtectionSql.LOCKS, true);
  }

  /** Also permits the leader that has claimed a scope, as with a {@link JdbcFence}. */
  public TableProtection scope(String scope) {
    if (Names.require("fence scope", scope).endsWith(ProtectionSql.SHARDS)) {
      throw new IllegalArgumentException(
          "'%s' is the prefix of a shard group's elections. Name the group instead."
              .formatted(scope));
    }
    return permit(scope, permitsLocks);
  }

  private TableProtection permit(String scope, boolean withLocks) {
    List<String> more =
        Stream.concat(scopes.stream(), Stream.of(scope)).distinct().sorted().toList();
    return new TableProtection(table, more, withLocks, operations, schema);
  }

  /**
   * Protects only these operations, and leaves the others open to every client.
   *
   * <p>An upsert or a {@code MERGE} needs the grant if any of its actions is protected, even if
   * that action changes no row.
   */
  public TableProtection operations(Operation first, Operation... more) {
    Set<Operation> chosen = EnumSet.of(first, more);
    if (chosen.contains(Operation.DELETE)) {
      chosen.add(Operation.TRUNCATE);
    }
    return new TableProtection(table, scopes, permitsLocks, chosen, schema);
  }

  /** Names the schema of the fence's table. Default: the search path when the SQL is run. */
  public TableProtection fenceSchema(String name) {
    JdbcFenceConfig.requireSchema(name);
    return new TableProtection(table, scopes, permitsLocks, operations, Optional.of(name));
  }

  /** Returns the permitted scopes, as in {@link ProtectedTable#scopes}. */
  public List<String> scopes() {
    return scopes;
  }

  /**
   * Returns one idempotent statement that protects the table and its partitions, and replaces their
   * earlier protection. Run it as the table's owner, once the fence's table exists.
   *
   * <p>A repetition that changes nothing takes no lock. If you rename the fence's schema, the table
   * rejects even its leader until you repeat the statement. {@code incumbent doctor} reports that.
   *
   * <p>To replace an outdated trigger function for all tables of the fence, repeat one table's
   * statement or {@code incumbent fence protect} as the function's owner.
   *
   * <p>The trigger function runs with its creator's privileges, so writers need none on the fence.
   * It remains after {@link #unprotectSql}.
   *
   * @throws IllegalStateException if no writer is permitted
   */
  public String sql() {
    if (scopes.isEmpty()) {
      throw new IllegalStateException(
          "No writer is permitted. Call election, job, queue, shards, locks or scope first.");
    }
    List<String> names = operations.stream().sorted().map(Operation::name).toList();
    return ProtectionSql.protect(table, scopes, permitsLocks, names, schema);
  }

  /** Returns one idempotent statement that removes any protection of the table. */
  public String unprotectSql() {
    return ProtectionSql.unprotect(table);
  }
}
