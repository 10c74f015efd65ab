package dev.incumbent.fence.jdbc.internal.connections;

import dev.incumbent.coordinators.jdbc.internal.DriverConnections;
import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.internal.lineage.LeadershipFrame;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.fence.jdbc.internal.drivers.DriverProxy;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The open connections that a leader's worker threads have taken from any {@link FencedDataSource}.
 * A supervisor that abandons a worker uses it to release the worker's locks and connections.
 *
 * <p>A connection that its pool has taken back is left alone.
 *
 * <p>Not guaranteed: anything about a connection that was taken without the {@link
 * CurrentLeadership}, or from {@link FencedDataSource#unfenced}.
 *
 * <p>Threads: thread-safe. {@link #cancelStatements} and {@link #abort} wait at most two seconds
 * for each connection, because the server may have vanished.
 */
public final class LeaderConnections {
  private static final long CANCEL_MILLIS = 1_000;

  /** An entry lasts as long as a thread can still use its leadership. */
  private static final Map<Leadership, LeaderConnections> TRACKED =
      Collections.synchronizedMap(new WeakHashMap<>());

  private final long supervisorId;
  private final Set<TrackedConnection> open = new HashSet<>();
  private volatile boolean aborted;

  private LeaderConnections(long supervisorId) {
    this.supervisorId = supervisorId;
  }

  /**
   * Tracks the connections that other threads take under {@code leadership} from now on. Those of
   * the calling thread are not affected. A second call for a leadership replaces the first.
   */
  public static LeaderConnections track(Leadership leadership) {
    return track(leadership, Thread.currentThread().threadId());
  }

  /** Like {@link #track(Leadership)}, but including the calling thread. */
  public static LeaderConnections trackAll(Leadership leadership) {
    return track(leadership, -1);
  }

  private static LeaderConnections track(Leadership leadership, long supervisorId) {
    LeaderConnections connections = new LeaderConnections(supervisorId);
    TRACKED.put(leadership, connections);
    return connections;
  }

  /**
   * Returns the connection as it is, unless one of the calling thread's leaderships is tracked.
   *
   * @param bound a leadership that counts as one of the thread's
   * @param canceller cancels statements of the connection
   */
  public static Connection register(
      Connection connection,
      ConnectionLoan loan,
      @Nullable Leadership bound,
      Consumer<List<Statement>> canceller)
      throws SQLException {
    Connection tracked = connection;
    Set<LeaderConnections> seen = new HashSet<>();
    LeadershipFrame own = LeadershipFrame.innermost();
    var first = bound == null ? own : new LeadershipFrame(bound, true, own);
    for (var frame = first; frame != null; frame = frame.outer()) {
      LeaderConnections tracker = TRACKED.get(frame.leadership());
      if (tracker != null
          && tracker.supervisorId != Thread.currentThread().threadId()
          && seen.add(tracker)) {
        tracked = tracker.add(tracked, loan, canceller);
      }
    }
    return tracked;
  }

  private Connection add(
      Connection connection, ConnectionLoan loan, Consumer<List<Statement>> canceller)
      throws SQLException {
    synchronized (open) {
      if (!aborted) {
        TrackedConnection tracked = new TrackedConnection(connection, loan, canceller);
        open.add(tracked);
        return DriverProxy.transparent(connection, tracked);
      }
    }
    connection.close();
    throw givenUp();
  }

  /**
   * Cancels the statements that are running. Their connections stay usable, unless their server
   * cannot be reached or identified.
   */
  public void cancelStatements() {
    snapshot().forEach(TrackedConnection::startCancellation);
    snapshot().forEach(TrackedConnection::awaitCancellation);
  }

  /**
   * Cancels the running statements and aborts the connections, which rolls their transactions back.
   * From now on, the workers of this leadership get no connection.
   */
  public void abort() {
    aborted = true;
    List<Thread> aborts = snapshot().stream().map(it -> HelperThreads.start(it::abort)).toList();
    aborts.forEach(it -> HelperThreads.await(it, 2 * CANCEL_MILLIS));
    if (aborts.stream().anyMatch(it -> it.getState() == Thread.State.NEW)) {
      snapshot().forEach(TrackedConnection::abort);
    }
  }

  private List<TrackedConnection> snapshot() {
    synchronized (open) {
      return List.copyOf(open);
    }
  }

  private static SQLException givenUp() {
    return new SQLException(
        "This work was given up after a timeout, a shutdown or the end of its leadership, so its"
            + " connections are closed.",
        "08003");
  }

  private final class TrackedConnection implements InvocationHandler {
    private final Connection target;
    private final ConnectionLoan loan;
    private final Consumer<List<Statement>> canceller;
    private final Set<Statement> statements =
        Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));
    private boolean released;
    private volatile boolean isAbandoned;
    private volatile @Nullable Thread cancellation;

    TrackedConnection(Connection target, ConnectionLoan loan, Consumer<List<Statement>> canceller) {
      this.loan = loan;
      this.target = target;
      this.canceller = canceller;
    }

    @Override
    public @Nullable Object invoke(Object proxy, Method method, @Nullable Object @Nullable [] args)
        throws Throwable {
      String name = method.getName();
      if (name.equals("close")) {
        close();
        return null;
      }
      if (aborted && method.getDeclaringClass() != Object.class) {
        return switch (name) {
          case "isClosed" -> true;
          case "isValid" -> false;
          case "abort" -> {
            close();
            yield null;
          }
          default -> throw givenUp();
        };
      }
      Object answer = DriverProxy.passToPool(target, method, args);
      if (answer instanceof Statement statement) {
        statements.add(statement);
      }
      return answer;
    }

    /** Returns true to the first caller. */
    private synchronized boolean release() {
      synchronized (open) {
        open.remove(this);
      }
      boolean isFirst = !released;
      released = true;
      return isFirst;
    }

    /** A cancellation that is still in flight must not hit the connection's next user. */
    private void close() throws SQLException {
      if (release()) {
        if (awaitCancellation() && !isAbandoned) {
          target.close();
        } else {
          DriverConnections.discard(target);
        }
      }
    }

    synchronized void startCancellation() {
      if (!released && (cancellation == null || !cancellation.isAlive())) {
        cancellation = HelperThreads.start(this::cancel);
      }
    }

    boolean awaitCancellation() {
      Thread running = cancellation;
      return running == null || HelperThreads.await(running, CANCEL_MILLIS);
    }

    private void cancel() {
      if (!loan.isOver(/* ignoresHandle= */ false)) {
        canceller.accept(List.of(statements.toArray(new Statement[0])));
      }
    }

    /** Cancels first, because a server does not notice a closed socket during a statement. */
    void abort() {
      startCancellation();
      awaitCancellation();
      boolean isReturned = loan.isOver(/* ignoresHandle= */ false);
      synchronized (this) {
        if (released || isReturned) {
          return;
        }
        isAbandoned = true;
      }
      DriverConnections.abandon(target);
    }
  }
}
