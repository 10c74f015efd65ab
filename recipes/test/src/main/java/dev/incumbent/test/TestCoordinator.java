package dev.incumbent.test;

import dev.incumbent.Incumbent;
import dev.incumbent.election.CampaignConfig;
import dev.incumbent.election.CandidateName;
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
 * An in-memory coordinator with which a test can revoke, pause or disconnect a leader.
 *
 * <pre>{@code
 * try (TestCoordinator coordinator = TestCoordinator.start();
 *     ReportJob job = new ReportJob(coordinator.uri())) {
 *   Leadership first = coordinator.awaitLeadership("report");
 *   coordinator.revoke("report");
 *   // The replica is elected again only after its work has returned.
 *   assertThat(coordinator.awaitLeadership("report").token()).isGreaterThan(first.token());
 * }
 * }</pre>
 *
 * <p>With JUnit 5, {@link IncumbentExtension} provides one for each test.
 *
 * <p>Threads: thread-safe.
 */
public final class TestCoordinator implements AutoCloseable {
  private static final Duration PATIENCE = Duration.ofSeconds(30);

  /** Long enough that a busy machine does not cause a lease to expire. */
  private static final Duration LEASE = Duration.ofMinutes(1);

  private final String name = UUID.randomUUID().toString();
  private final MemoryElections elections = MemoryElections.of(name);
  private final Coordinator operator = elections.connect(ClientConfig.of("the test"));
  private final List<Incumbent> replicas = new CopyOnWriteArrayList<>();

  private TestCoordinator() {}

  /** Starts a coordinator with no elections. */
  public static TestCoordinator start() {
    return new TestCoordinator();
  }

  /** Returns the {@code mem:…} URI to which the application under test connects. */
  public String uri() {
    return MemoryProvider.SCHEME + ":" + name;
  }

  /**
   * Connects a new replica with a TTL of one minute. It is closed when this coordinator is closed.
   */
  public Incumbent connect() {
    Incumbent replica = Incumbent.connect(uri(), ClientConfig.ofThisProcess().withTtl(LEASE));
    replicas.add(replica);
    return replica;
  }

  /**
   * Waits until a leader's work is running in any replica that is not paused or cut off.
   *
   * @throws AssertionError if there is no such leader within 30 s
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
            "election '"
                + election
                + "' at "
                + uri()
                + " has no leader after "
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
      throw new AssertionError("interrupted while waiting for a leader", e);
    }
  }

  /**
   * Revokes the current leadership, as an operator would, and returns once its stop signal is set.
   * The next leader is elected after the work has returned.
   */
  public void revoke(String election) {
    Leadership leadership = awaitLeadership(election);
    operator.elections().revoke(leadership.election(), leadership.token()).join();
    awaitStop(leadership);
  }

  /**
   * Simulates a pause of the leader's process that outlasts its lease, such as a long garbage
   * collection or a frozen machine. Another replica can now be elected, while the old leader's work
   * continues without a stop signal. Its writes are stale, and a fence must reject them. The first
   * rejection ends the leadership.
   *
   * <p>If no other replica is a candidate, a temporary candidate claims the leader's fences and
   * leaves before this method returns. Otherwise, wait for the successor with {@link
   * #awaitLeadership}.
   *
   * @return an action that resumes the process and signals its work that the leadership is lost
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

  /**
   * Claims the fences as a successor would. Not with {@code lead}, which rejects a job's election.
   */
  private void claim(String election, Fence[] fences) {
    CampaignConfig.Builder campaign =
        CampaignConfig.of(new ElectionName(election), new CandidateName("stand-in"))
            .fencedBy(fences);
    try (Incumbent standIn = Incumbent.connect(uri(), ClientConfig.of("stand-in").withTtl(LEASE))) {
      standIn
          .coordinator()
          .campaign(campaign.build(), leadership -> leadership.stopSignal().await());
      var _ = awaitLeadership(election);
    }
  }

  /**
   * Disconnects the leader's process from the coordinator. The leadership soon enters jeopardy, and
   * is lost when its lease expires. Use {@link ClientConfig#withTtl} to shorten the lease.
   *
   * @return an action that reconnects the process
   */
  public Runnable cutOff(String election) {
    return awaitLeader(new ElectionName(election)).cut();
  }

  private static void awaitStop(Leadership leadership) {
    try {
      if (!leadership.stopSignal().await(PATIENCE)) {
        throw new AssertionError(leadership + " did not receive its stop signal");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new AssertionError("interrupted while waiting for a leader's stop signal", e);
    }
  }

  /** Closes the replicas that {@link #connect} created, and discards all elections. */
  @Override
  public void close() {
    replicas.forEach(Incumbent::close);
    operator.close();
    elections.forget();
  }
}
