package dev.incumbent.fence.jdbc.internal.datasource;

import dev.incumbent.election.Leadership;
import dev.incumbent.election.Names;
import dev.incumbent.error.Failure;
import dev.incumbent.error.RejectedException;
import dev.incumbent.fence.jdbc.FencedWriter;
import dev.incumbent.fence.jdbc.JdbcFenceConfig;
import dev.incumbent.fence.jdbc.internal.FenceRefusals;
import dev.incumbent.fence.jdbc.internal.check.FenceRowCheck;
import dev.incumbent.fence.jdbc.internal.check.FencedTransaction;
import dev.incumbent.fence.jdbc.internal.claims.FenceDatabase;
import dev.incumbent.fence.jdbc.internal.dialects.FenceDialect;
import dev.incumbent.fence.jdbc.internal.dialects.FenceDialect.Trait;
import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.TokenSpace;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The fence rows of each election that writes through a data source. Usually there is one, and the
 * leader's transactions share its lock. H2 has no shared lock, so a transaction would wait forever
 * for one that {@code REQUIRES_NEW} has suspended on the same thread. On H2 an election therefore
 * has several rows: a leader claims all of them, and each open transaction locks a free one.
 *
 * <p>Threads: thread-safe.
 */
public final class ElectionRows {
  private static final int ROWS_OF_EXCLUSIVE_LOCKS = 4;

  private final Function<String, JdbcFenceConfig> configOfScope;
  private final FenceDatabase database;
  private final Set<String> locked = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean hasWarnedOfLateLock = new AtomicBoolean();

  /**
   * The highest token claimed through this object, with at most one entry per fence row. An entry
   * outlives its leadership, whose thread may still be running.
   */
  private final Map<TokenSpace, Long> claimed = new ConcurrentHashMap<>();

  public ElectionRows(Function<String, JdbcFenceConfig> configOfScope, FenceDatabase database) {
    this.configOfScope = configOfScope;
    this.database = database;
  }

  AtomicBoolean hasWarnedOfLateLock() {
    return hasWarnedOfLateLock;
  }

  /** The rows that a claim raises after the election's first, which has detected the dialect. */
  public List<String> furtherScopes(String election) {
    return database.dialects().has(Trait.LOCKS_EXCLUDE) ? further(election).toList() : List.of();
  }

  /** Records a claim that has raised all rows of its election. */
  public void remember(Claim claim) {
    claimed.merge(claim.space(), claim.token().value(), Math::max);
  }

  /** Whether this leadership, or a later one of its election, has claimed through this object. */
  boolean hasClaimed(Leadership leadership) {
    return claimed.getOrDefault(leadership.space(), 0L) >= leadership.token().value();
  }

  /**
   * Returns a row for a transaction to lock. If none is free, returns the first row, and the
   * transaction waits for its lock.
   */
  ElectionRow take(Connection connection, FencedWriter writer) throws SQLException {
    String election = writer.space().election().value();
    if (!dialect(connection).has(Trait.LOCKS_EXCLUDE)) {
      return new ElectionRow(transactions(election, writer), "");
    }
    List<String> scopes = Stream.concat(Stream.of(election), further(election)).toList();
    for (String scope : scopes) {
      if (locked.add(scope)) {
        return new ElectionRow(transactions(scope, writer), scope);
      }
    }
    return new ElectionRow(transactions(election, writer), "");
  }

  /** Whether the connection's database may have the leadership's claim. Costs no statement. */
  boolean canCheck(Connection connection, Leadership leadership) throws SQLException {
    return hasClaimed(leadership) && database.dialects().isKnownProduct(connection);
  }

  /** Whether {@link #dialect} fits the connection. Detects it if no claim has. */
  boolean isKnownProduct(Connection connection) throws SQLException {
    try {
      var _ = dialect(connection);
    } catch (RejectedException _) {
      return false;
    }
    return database.dialects().isKnownProduct(connection);
  }

  /** Tasks lock a row only while they commit, so on H2 they share the last one that is free. */
  FencedTransaction forTask(Connection connection, Leadership leadership) throws SQLException {
    String election = leadership.space().election().value();
    Stream<String> scopes =
        dialect(connection).has(Trait.LOCKS_EXCLUDE) ? further(election) : Stream.empty();
    String scope = scopes.filter(it -> !locked.contains(it)).reduce(election, (_, next) -> next);
    return transactions(scope, FencedWriter.of(leadership));
  }

  FenceDialect dialect(Connection connection) throws SQLException {
    return database.dialects().of(connection);
  }

  private FencedTransaction transactions(String scope, FencedWriter writer) {
    JdbcFenceConfig config = configOfScope.apply(scope);
    Failure unclaimed = FenceRefusals.unclaimed(writer.space().election());
    return new FencedTransaction(
        config, database, new FenceRowCheck(unclaimed, config, database), writer);
  }

  /** Frees the row once its transaction has ended. */
  void giveBack(ElectionRow row) {
    locked.remove(row.scope());
  }

  /** The election's additional scopes; none if its name is too long for a suffix. */
  private static Stream<String> further(String election) {
    return IntStream.rangeClosed(2, ROWS_OF_EXCLUSIVE_LOCKS)
        .mapToObj(i -> election + " (transaction " + i + ")")
        .filter(scope -> scope.getBytes(StandardCharsets.UTF_8).length <= Names.MAX_BYTES);
  }

  /**
   * A row that a transaction uses.
   *
   * @param scope the row's key if the use is exclusive, or empty
   */
  record ElectionRow(FencedTransaction fence, String scope) {}
}
