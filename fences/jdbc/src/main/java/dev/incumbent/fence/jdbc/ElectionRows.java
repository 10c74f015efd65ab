package dev.incumbent.fence.jdbc;

import dev.incumbent.election.Leadership;
import dev.incumbent.election.Names;
import dev.incumbent.fence.jdbc.internal.check.FencedTransaction;
import dev.incumbent.fence.jdbc.internal.datasource.JtaTaskChecks;
import dev.incumbent.fence.jdbc.internal.datasource.JtaWrites;
import dev.incumbent.fence.jdbc.internal.datasource.ThreadTransactions;
import dev.incumbent.fence.jdbc.internal.dialects.FenceDialect;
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
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.jetbrains.annotations.ApiStatus;

/**
 * The fence rows of each election that writes through a data source. Usually there is one, and the
 * leader's transactions share its lock. H2 has no shared lock, so a transaction would wait forever
 * for one that {@code REQUIRES_NEW} has suspended on the same thread. On H2 an election therefore
 * has several rows: a leader claims all of them, and each open transaction locks a free one.
 *
 * <p>Threads: thread-safe.
 */
@ApiStatus.Internal
public final class ElectionRows {
  private static final int ROWS_OF_EXCLUSIVE_LOCKS = 4;

  private final JdbcFence table;
  private final Set<String> locked = ConcurrentHashMap.newKeySet();
  private final ThreadTransactions transactions = new ThreadTransactions();
  private final AtomicBoolean hasWarnedOfLateLock = new AtomicBoolean();

  /**
   * The highest token claimed through this object, with at most one entry per fence row. An entry
   * outlives its leadership, whose thread may still be running.
   */
  private final Map<TokenSpace, Long> claimed = new ConcurrentHashMap<>();

  private final JtaTaskChecks jtaTasks;
  private final JtaWrites jtaWrites;

  ElectionRows(JdbcFence table, DataSource application) {
    this.table = table;
    this.jtaTasks = new JtaTaskChecks(application, this);
    this.jtaWrites = new JtaWrites(application);
  }

  public JtaWrites jtaWrites() {
    return jtaWrites;
  }

  public JtaTaskChecks jtaTasks() {
    return jtaTasks;
  }

  public ThreadTransactions transactions() {
    return transactions;
  }

  public AtomicBoolean hasWarnedOfLateLock() {
    return hasWarnedOfLateLock;
  }

  /** Claims the election's rows in a fixed order, so that rival claims conflict on the first. */
  void claim(Claim claim) throws InterruptedException {
    String election = claim.space().election().value();
    table.claimScope(election, claim);
    if (table.knownDialect().filter(FenceDialect::locksExclude).isPresent()) {
      for (String scope : further(election).toList()) {
        table.claimScope(scope, claim);
      }
    }
    remember(claim);
  }

  /** Like {@link #claim}, if the grant has left a receipt. Only PostgreSQL does, with one row. */
  boolean adoptClaim(Claim claim, Consumer<Runnable> callbacks) {
    boolean isClaimed = table.adoptClaim(claim, callbacks);
    if (isClaimed) {
      remember(claim);
    }
    return isClaimed;
  }

  private void remember(Claim claim) {
    claimed.merge(claim.space(), claim.token().value(), Math::max);
  }

  /** Whether this leadership, or a later one of its election, has claimed through this object. */
  public boolean hasClaimed(Leadership leadership) {
    return claimed.getOrDefault(leadership.space(), 0L) >= leadership.token().value();
  }

  /**
   * Returns a row for a transaction to lock. If none is free, returns the first row, and the
   * transaction waits for its lock.
   */
  public ElectionRow take(Connection connection, FencedWriter writer) throws SQLException {
    String election = writer.space().election().value();
    if (!table.dialect(connection).locksExclude()) {
      return new ElectionRow(table.transactions(election, writer), "");
    }
    List<String> scopes = Stream.concat(Stream.of(election), further(election)).toList();
    for (String scope : scopes) {
      if (locked.add(scope)) {
        return new ElectionRow(table.transactions(scope, writer), scope);
      }
    }
    return new ElectionRow(table.transactions(election, writer), "");
  }

  /** Whether the connection's database may have the leadership's claim. Costs no statement. */
  public boolean canCheck(Connection connection, Leadership leadership) throws SQLException {
    return hasClaimed(leadership) && table.isKnownProduct(connection);
  }

  /** Tasks lock a row only while they commit, so on H2 they share the last one that is free. */
  public FencedTransaction forTask(Connection connection, Leadership leadership)
      throws SQLException {
    String election = leadership.space().election().value();
    Stream<String> scopes = dialect(connection).locksExclude() ? further(election) : Stream.empty();
    String scope = scopes.filter(it -> !locked.contains(it)).reduce(election, (_, next) -> next);
    return table.transactions(scope, FencedWriter.of(leadership));
  }

  public FenceDialect dialect(Connection connection) throws SQLException {
    return table.dialect(connection);
  }

  /** Frees the row once its transaction has ended. */
  public void giveBack(ElectionRow row) {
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
  public record ElectionRow(FencedTransaction fence, String scope) {}
}
