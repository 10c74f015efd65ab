package dev.incumbent.test;

import dev.incumbent.Incumbent;
import dev.incumbent.LeadOptions;
import dev.incumbent.election.Coordinator;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.OperatorAct;
import dev.incumbent.fencing.Fence;
import dev.incumbent.spi.ClientConfig;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

/**
 * A coordinator in memory that does to a leader what happens to leaders, when a test says so.
 *
 * <pre>{@code
 * try (TestCoordinator coordinator = TestCoordinator.start();
 *     ReportJob job = new ReportJob(coordinator.uri())) {
 *   Leadership first = coordinator.awaitLeadership("report");
 *   coordinator.revoke("report");
 *   // It leads again once its work has returned, and not before.
 *   assertThat(coordinator.awaitLeadership("report").token()).isGreaterThan(first.token());
 * }
 * }</pre>
 *
 * <p>With JUnit 5, {@link IncumbentExtension} gives one to each test.
 *
 * <p>Threads: safe for use by any thread.
 */
public final class TestCoordinator implements AutoCloseable {
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  /** So long that no busy machine takes a leadership away that the test did not. */
  private static final Duration LEASE = Duration.ofMinutes(1);

  private final String name = UUID.randomUUID().toString();
  private final MemoryElections elections = MemoryElections.of(name);
  private final Coordinator operator = elections.connect(ClientConfig.of("the test"));
  private final List<Incumbent> replicas = new CopyOnWriteArrayList<>();

  private TestCoordinator() {}

  /** Starts one that has no elections yet. */
  public static TestCoordinator start() {
    return new TestCoordinator();
  }

  /** What the application under test connects to: {@code mem:…}. */
  public String uri() {
    return MemoryProvider.SCHEME + ":" + name;
  }

  /**
   * Connects a replica of the application, which is closed together with this. Its lease lasts for
   * a minute.
   */
  public Incumbent connect() {
    Incumbent replica = Incumbent.connect(uri(), ClientConfig.ofThisProcess().withTtl(LEASE));
    replicas.add(replica);
    return replica;
  }

  /**
   * Waits until the work of a leader runs, in any replica that is not paused or cut off.
   *
   * @throws AssertionError after 30 s
   */
  public Leadership awaitLeadership(String election) {
    ElectionName of = new ElectionName(election);
    return awaitLeader(of).findLeadership(of).orElseGet(() -> awaitLeadership(election));
  }

  private MemoryCoordinator awaitLeader(ElectionName election) {
    long end = System.nanoTime() + PATIENCE.toNanos();
    while (true) {
      Optional<MemoryCoordinator> leader = elections.findLeader(election);
      if (leader.isPresent()) {
        return leader.get();
      }
      if (System.nanoTime() - end > 0) {
        throw new AssertionError(
            "nobody leads '"
                + election
                + "' at "
                + uri()
                + " after "
                + PATIENCE.toSeconds()
                + " s");
      }
      pause();
    }
  }

  private static void pause() {
    try {
      TimeUnit.MILLISECONDS.sleep(1);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError("interrupted while it waited for a leader", e);
    }
  }

  /**
   * Takes the leadership away, as an operator does: the work is told to stop, and when it has
   * returned another leads. Returns once the work is told.
   */
  public void revoke(String election) {
    Leadership leadership = awaitLeadership(election);
    operator.elections().revoke(leadership.election(), leadership.token()).join();
    awaitStop(leadership);
  }

  /**
   * Lets the leader's process stand still for longer than its lease, as a long garbage collection
   * or a frozen machine does: another may lead from now on, and the work has not heard of that.
   * What it writes now is stale, and a fence has to refuse it.
   *
   * <p>If no other replica is a candidate, a stand-in claims the leader's fences and leaves again
   * before this returns. Otherwise wait for the successor with {@link #awaitLeadership}.
   *
   * @return wakes the process: its work is told that the leadership is lost
   */
  public Runnable pause(String election) {
    Leadership leadership = awaitLeadership(election);
    MemoryCoordinator leader = awaitLeader(leadership.election());
    Fence[] fences =
        leader.campaigns(leadership.election()).stream()
            .filter(it -> it.candidate().equals(leadership.candidate()))
            .flatMap(it -> it.fences().stream())
            .toArray(Fence[]::new);
    Runnable wake = leader.cut();
    operator
        .elections()
        .operate(leadership.election(), new OperatorAct.ConfirmDead(leadership.token()))
        .join();
    if (fences.length > 0 && !elections.hasCandidate(leadership.election())) {
      claim(election, fences);
    }
    return () -> {
      wake.run();
      awaitStop(leadership);
    };
  }

  /** Does to the fences what a successor would. */
  private void claim(String election, Fence[] fences) {
    LeadOptions options = LeadOptions.defaults().candidate("stand-in").fencedBy(fences);
    try (Incumbent standIn = Incumbent.connect(uri(), ClientConfig.of("stand-in").withTtl(LEASE))) {
      standIn.lead(election, options, leadership -> leadership.stopSignal().await());
      var unused = awaitLeadership(election);
    }
  }

  /**
   * Cuts the leader's process off from the coordinator: the leadership is in jeopardy soon, and
   * lost when its lease is over ({@link ClientConfig#withTtl} makes that short).
   *
   * @return connects it again
   */
  public Runnable cutOff(String election) {
    return awaitLeader(new ElectionName(election)).cut();
  }

  private static void awaitStop(Leadership leadership) {
    try {
      if (!leadership.stopSignal().await(PATIENCE)) {
        throw new AssertionError(leadership + " was not told to stop");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError("interrupted while a leader was to be told to stop", e);
    }
  }

  /** Closes the replicas that it connected, and forgets all elections. */
  @Override
  public void close() {
    replicas.forEach(Incumbent::close);
    operator.close();
    elections.forget();
  }
}
