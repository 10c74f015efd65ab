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
  /** More of them would only measure the machine: each is three clients in a hurry. */
  private static final Semaphore AT_ONCE = new Semaphore(3);

  private Optional<StoreUnderFaults> store = Optional.empty();
  private Optional<KitContest> contest = Optional.empty();

  /** Returns the server to test. Called once per check; all checks may share one server. */
  protected abstract StoreUnderFaults store() throws Exception;

  @BeforeEach
  public final void openContest() throws Exception {
    AT_ONCE.acquire();
    StoreUnderFaults opened = store();
    store = Optional.of(opened);
    KitContest opening = new KitContest(opened);
    contest = Optional.of(opening);
    opening.begin();
  }

  @AfterEach
  public final void closeContest() throws Exception {
    try {
      contest.ifPresent(KitContest::close);
    } finally {
      AT_ONCE.release();
      if (store.isPresent()) {
        store.get().close();
      }
    }
  }

  @Test
  public final void electsWhileEveryCallIsSlow() {
    KitContest held = contest.orElseThrow();
    held.awaitLeader();
    Duration each = under().lease().dividedBy(40);
    held.wires().forEach(proxy -> proxy.delayBy(each));
    held.changeLeader();
    held.changeLeader();
    held.wires().forEach(TcpProxy::mend);
    held.changeLeader();
    held.judge();
  }

  /** Each call is given up, and does what it was to do all the same. */
  @Test
  public final void electsOneAtATimeThoughAnswersComeTooLate() {
    Duration each = under().lease().dividedBy(3);
    disturb(proxy -> proxy.delayBy(each));
  }

  @Test
  public final void electsOneAtATimeThoughRepliesAreLost() {
    disturb(TcpProxy::swallowReplies);
  }

  @Test
  public final void replacesALeaderWhoseConnectionsAreCut() {
    cutOff(TcpProxy::cut);
    disturb(TcpProxy::cut);
  }

  @Test
  public final void replacesALeaderWhoseWireIsSilent() {
    cutOff(TcpProxy::fallSilent);
    disturb(TcpProxy::fallSilent);
  }

  /** First with a leader that goes on, then while each gives up at once. */
  @Test
  @Alone
  public final void electsOneAtATimeThroughARestartOfTheServer() throws Exception {
    KitContest held = contest.orElseThrow();
    held.awaitLeader();
    befall(under().server()::restart);
    held.hurry(true);
    befall(under().server()::restart);
    held.judge();
  }

  @Test
  @Alone
  public final void electsOneAtATimeThroughAFailoverOfTheServer() throws Exception {
    Step failover = required(under().failover(), "whose server cannot fail over");
    KitContest held = contest.orElseThrow();
    held.awaitLeader();
    held.hurry(true);
    held.changeLeader();
    befall(failover);
    held.judge();
  }

  @Test
  public final void grantsNoOldTokenWhenItsRecordWasDeleted() throws Exception {
    StoreUnderFaults.Deletion deletion =
        required(under().deletion(), "whose records cannot be deleted");
    KitContest held = contest.orElseThrow();
    held.awaitLeader();
    held.awaitKnown(held.changeLeader());
    held.expectOldTokens();
    befall(() -> deletion.delete(held.election()));
    held.judge();
  }

  @Test
  @Alone
  public final void grantsNoOldTokenWhenAnOlderBackupWasPutBack() throws Exception {
    StoreUnderFaults.Backup backup =
        required(under().backup(), "that cannot be restored from a backup");
    KitContest held = contest.orElseThrow();
    held.awaitLeader();
    Step restore = backup.take(held.election());
    held.changeLeader();
    held.awaitKnown(held.changeLeader());
    held.expectOldTokens();
    befall(restore);
    held.judge();
  }

  /** Nothing of the leader's gets through until another leads. */
  private void cutOff(Consumer<TcpProxy> fault) {
    KitContest held = contest.orElseThrow();
    WitnessedLeadership leader = held.awaitLeader();
    TcpProxy proxy = held.wireOf(leader);
    fault.accept(proxy);
    held.awaitSuccessor(leader);
    held.pass(0.2);
    proxy.mend();
    held.changeLeader();
    held.judge();
  }

  /** First the leader alone, which goes on; then everybody, and the leader gives up meanwhile. */
  private void disturb(Consumer<TcpProxy> fault) {
    KitContest held = contest.orElseThrow();
    TcpProxy proxy = held.wireOf(held.awaitLeader());
    fault.accept(proxy);
    held.pass(1.5);
    proxy.mend();
    held.changeLeader();
    held.wires().forEach(fault);
    held.pass(0.3);
    held.hurry(true);
    held.pass(0.9);
    held.wires().forEach(TcpProxy::mend);
    held.hurry(false);
    held.changeLeader();
    held.judge();
  }

  /**
   * Does it to the storage, waits until somebody leads anew, and has the leader change once more.
   */
  private void befall(Step step) throws Exception {
    KitContest held = contest.orElseThrow();
    step.run();
    held.followTheServer();
    held.pass(0.5);
    held.changeLeader();
    held.hurry(false);
    held.changeLeader();
  }

  private StoreUnderFaults under() {
    return store.orElseThrow();
  }

  /** Skips the check, by name, for a storage to which that cannot be done. */
  private static <T> T required(Optional<T> ability, String without) {
    return ability.orElseThrow(() -> new TestAbortedException("skipped for a store " + without));
  }
}
