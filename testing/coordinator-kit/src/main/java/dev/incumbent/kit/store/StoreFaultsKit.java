package dev.incumbent.kit.store;

import dev.incumbent.kit.coordinator.BackendUse;
import dev.incumbent.kit.coordinator.BackendUse.Alone;
import dev.incumbent.kit.coordinator.CoordinatorUnderTest.Step;
import dev.incumbent.kit.coordinator.SideBySide;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.opentest4j.TestAbortedException;

/**
 * Tests that elections on a real server survive faults. Extend this class, return the server from
 * {@link #store()}, and run it with JUnit 5.
 *
 * <pre>
 * &#64;SideBySide
 * final class MyFaultsTest extends StoreFaultsKit {
 *   &#64;Override
 *   protected StoreUnderFaults store() {
 *     return StoreUnderFaults.of(SERVER, Duration.ofSeconds(1)).deletedBy(SERVER::delete);
 *   }
 * }
 * </pre>
 *
 * <p>In each check, three candidates campaign, each through its own proxy, while a fault starts and
 * ends and leaders resign. The checks verify that no two leaders are valid at the same time (S-2),
 * that tokens increase and a fence never accepts one twice (S-1), and that a leader is elected
 * after the fault (L-1). The observer reads the clock before it asks which leaders are valid, so a
 * busy machine causes no false failures.
 *
 * <p>Not covered: whether the server keeps acknowledged writes when its host fails, and two servers
 * that both accept writes.
 *
 * <p>Timing: a check takes about ten leases.
 *
 * <p>Threads: with {@link SideBySide}, three checks run at a time, except that those that affect
 * the whole server run alone.
 */
@ResourceLock(providers = BackendUse.class)
public abstract class StoreFaultsKit {
  /** Limits the load: each check runs three busy clients, and more would only test the machine. */
  private static final Semaphore CONCURRENT_CHECKS = new Semaphore(3);

  private Optional<StoreUnderFaults> store = Optional.empty();
  private Optional<KitElection> current = Optional.empty();

  /** Returns the server to test. Called once per check; all checks may share one server. */
  protected abstract StoreUnderFaults store() throws Exception;

  @BeforeEach
  public final void openContest() throws Exception {
    CONCURRENT_CHECKS.acquire();
    StoreUnderFaults opened = store();
    store = Optional.of(opened);
    KitElection opening = new KitElection(opened);
    current = Optional.of(opening);
    opening.start();
  }

  @AfterEach
  public final void closeContest() throws Exception {
    try {
      current.ifPresent(KitElection::close);
    } finally {
      CONCURRENT_CHECKS.release();
      if (store.isPresent()) {
        store.get().close();
      }
    }
  }

  @Test
  public final void electsWhileEveryCallIsSlow() {
    KitElection election = current.orElseThrow();
    election.awaitLeader();
    Duration delay = underTest().lease().dividedBy(40);
    election.proxies().forEach(proxy -> proxy.delayBy(delay));
    election.changeLeader();
    election.changeLeader();
    election.proxies().forEach(TcpProxy::mend);
    election.changeLeader();
    election.assertNoViolations();
  }

  /** At most one candidate leads although calls time out and are applied anyway. */
  @Test
  public final void electsOneAtATimeThoughAnswersComeTooLate() {
    Duration delay = underTest().lease().dividedBy(3);
    disruptConnections(proxy -> proxy.delayBy(delay));
  }

  @Test
  public final void electsOneAtATimeThoughRepliesAreLost() {
    disruptConnections(TcpProxy::swallowReplies);
  }

  @Test
  public final void replacesALeaderWhoseConnectionsAreCut() {
    isolateLeader(TcpProxy::cut);
    disruptConnections(TcpProxy::cut);
  }

  /** A leader is replaced when all its traffic is dropped without an error. */
  @Test
  public final void replacesALeaderWhoseWireIsSilent() {
    isolateLeader(TcpProxy::fallSilent);
    disruptConnections(TcpProxy::fallSilent);
  }

  /** The server restarts twice: under a stable leader, and while leaders resign continuously. */
  @Test
  @Alone
  public final void electsOneAtATimeThroughARestartOfTheServer() throws Exception {
    KitElection election = current.orElseThrow();
    election.awaitLeader();
    injectAndRecover(underTest().server()::restart);
    election.setChurning(true);
    injectAndRecover(underTest().server()::restart);
    election.assertNoViolations();
  }

  @Test
  @Alone
  public final void electsOneAtATimeThroughAFailoverOfTheServer() throws Exception {
    Step failover = required(underTest().failover(), "whose server cannot fail over");
    KitElection election = current.orElseThrow();
    election.awaitLeader();
    election.setChurning(true);
    election.changeLeader();
    injectAndRecover(failover);
    election.assertNoViolations();
  }

  @Test
  public final void grantsNoOldTokenWhenItsRecordWasDeleted() throws Exception {
    StoreUnderFaults.Deletion deletion =
        required(underTest().deletion(), "whose records cannot be deleted");
    KitElection election = current.orElseThrow();
    election.awaitLeader();
    election.awaitObservedByAll(election.changeLeader());
    election.expectOldTokens();
    injectAndRecover(() -> deletion.delete(election.name()));
    election.assertNoViolations();
  }

  /** Tokens keep increasing after the store is restored from an older backup. */
  @Test
  @Alone
  public final void grantsNoOldTokenWhenAnOlderBackupWasPutBack() throws Exception {
    StoreUnderFaults.Backup backup =
        required(underTest().backup(), "that cannot be restored from a backup");
    KitElection election = current.orElseThrow();
    election.awaitLeader();
    Step restore = backup.take(election.name());
    election.changeLeader();
    election.awaitObservedByAll(election.changeLeader());
    election.expectOldTokens();
    injectAndRecover(restore);
    election.assertNoViolations();
  }

  /** Applies the fault to the leader's connections until a successor leads. */
  private void isolateLeader(Consumer<TcpProxy> fault) {
    KitElection election = current.orElseThrow();
    SampledLeadership leader = election.awaitLeader();
    TcpProxy proxy = election.proxyOf(leader);
    fault.accept(proxy);
    election.awaitSuccessor(leader);
    election.runForLeases(0.2);
    proxy.mend();
    election.changeLeader();
    election.assertNoViolations();
  }

  /**
   * Applies the fault first to the leader alone, which does not resign, and then to all candidates
   * while leaders resign.
   */
  private void disruptConnections(Consumer<TcpProxy> fault) {
    KitElection election = current.orElseThrow();
    TcpProxy proxy = election.proxyOf(election.awaitLeader());
    fault.accept(proxy);
    election.runForLeases(1.5);
    proxy.mend();
    election.changeLeader();
    election.proxies().forEach(fault);
    election.runForLeases(0.3);
    election.setChurning(true);
    election.runForLeases(0.9);
    election.proxies().forEach(TcpProxy::mend);
    election.setChurning(false);
    election.changeLeader();
    election.assertNoViolations();
  }

  /** Injects a fault into the store, waits for a new leader, and changes the leader once more. */
  private void injectAndRecover(Step step) throws Exception {
    KitElection election = current.orElseThrow();
    step.run();
    election.retargetProxies();
    election.runForLeases(0.5);
    election.changeLeader();
    election.setChurning(false);
    election.changeLeader();
  }

  private StoreUnderFaults underTest() {
    return store.orElseThrow();
  }

  /** Returns the capability, or skips the check with a reason if the store lacks it. */
  private static <T> T required(Optional<T> capability, String without) {
    return capability.orElseThrow(() -> new TestAbortedException("skipped for a store " + without));
  }
}
