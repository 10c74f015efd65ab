package dev.incumbent.core.records;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.codec.Bytes;
import dev.incumbent.core.protocol.Operation;
import dev.incumbent.core.protocol.SessionEvent;
import dev.incumbent.core.records.step.StoreAction;
import dev.incumbent.core.records.step.StoreEvent;
import dev.incumbent.core.records.sync.AdvertisedLock;
import dev.incumbent.election.CandidateName;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.EndReason;
import dev.incumbent.election.Revocation;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** L-1 with a liveness lock in another store than the records, in virtual time. */
final class StoreBorrowedLockTest {
  private static final ElectionName OTHER = new ElectionName("other");
  private static final long LOCK = 7;
  private static final long RENEWAL_MILLIS = StoreWorld.TTL_MILLIS / 4;

  private final StoreWorld world = new StoreWorld();
  private final StoreClient leader = candidate("leader", LOCK);
  private final StoreClient standby = candidate("standby", 8);

  private StoreClient candidate(String name, long lock) {
    StoreClient client = world.client(name);
    client.open();
    for (ElectionName election : List.of(OTHER, StoreWorld.ELECTION)) {
      client.request(
          new Operation.Campaign(
              election,
              new CandidateName(name),
              0,
              Revocation.ON_SUSPICION,
              List.of("db"),
              "",
              Bytes.EMPTY,
              false,
              0,
              true));
      world.run(20);
    }
    acquire(client, lock);
    world.run(100);
    return client;
  }

  private void acquire(StoreClient client, long lock) {
    world.locks().add(lock);
    client.on(new StoreEvent.LockChanged(OptionalLong.of(lock), Optional.empty(), true));
  }

  private void lose() {
    world.locks().remove(LOCK);
    leader.on(new StoreEvent.LockChanged(OptionalLong.empty(), Optional.empty(), true));
  }

  private long takeovers() {
    return standby.events().stream().filter(SessionEvent.Granted.class::isInstance).count();
  }

  private void assertBackoff(long millis) {
    lose();
    acquire(leader, LOCK);
    world.run(10);
    assertThat(AdvertisedLock.of(world.record())).isEmpty();
    world.run(millis - 20);
    assertThat(AdvertisedLock.of(world.record())).isEmpty();
    world.run(RENEWAL_MILLIS + 20);
    assertThat(AdvertisedLock.of(world.record())).contains(LOCK);
  }

  private void assertCrashIsDetected() {
    leader.stop();
    world.locks().remove(LOCK);
    world.run(200);
    assertThat(takeovers()).isEqualTo(2);
  }

  @Test
  void l1_theFirstLockIsAdvertisedImmediately() {
    assertCrashIsDetected();
  }

  @Test
  @Tag("simulation")
  void aRegainedLockIsAdvertisedAfterABoundedBackoff() {
    for (long seconds : new long[] {1, 2, 4, 8, 16, 32, 60, 60}) {
      assertBackoff(seconds * 1_000);
    }
    world.run(60_000);
    assertBackoff(1_000);
    world.run(100);
    assertThat(takeovers()).isZero();
    assertCrashIsDetected();
  }

  @Test
  void aFlappingLockCostsOneWriteForEachElection() {
    leader.renewEvery(0);
    world.run(10);
    long before = leader.writes();
    for (int i = 0; i < 30; i++) {
      lose();
      world.run(20);
      acquire(leader, LOCK);
      world.run(20);
    }
    assertThat(leader.writes() - before).isEqualTo(2);
    assertThat(takeovers()).isZero();
  }

  @Test
  void oneWithdrawalKeepsAllElectionsOfTheHolder() {
    // The withdrawal from this record has to wait for a slow write.
    leader.callsTake(400);
    leader.request(
        new Operation.UpdateMetadata(
            StoreWorld.ELECTION, new CandidateName("leader"), Bytes.copyOf(new byte[1])));
    leader.callsTake(1);
    lose();
    world.run(300);
    assertThat(AdvertisedLock.of(world.record())).contains(LOCK);
    world.run(StoreWorld.TTL_MILLIS);
    assertThat(takeovers()).isZero();
  }

  @Test
  void aNewKeyIsAdvertisedAfterTheBackoffAndOutlivesTheOldSession() {
    leader.on(new StoreEvent.LockChanged(OptionalLong.empty(), Optional.empty(), true));
    acquire(leader, 9);
    world.run(1_000 + RENEWAL_MILLIS);
    assertThat(AdvertisedLock.of(world.record())).contains(9L);

    world.locks().remove(LOCK);
    world.run(StoreWorld.TTL_MILLIS);
    assertThat(takeovers()).isZero();
    world.locks().remove(9L);
    assertCrashIsDetected();
  }

  @Test
  void aLockThatStaysLostIsAProblemAfterTwentySecondsUntilItIsAdvertised() {
    world.run(30_000);
    lose();
    world.run(19_999);
    assertThat(leader.detectionProblem()).isEmpty();
    world.run(1_000);
    assertThat(leader.detectionProblem()).get().asString().contains("database is unusable");

    acquire(leader, LOCK);
    world.run(999);
    assertThat(leader.detectionProblem()).isPresent();
    world.run(1_000);
    assertThat(leader.detectionProblem()).isEmpty();
    assertThat(standby.detectionProblem()).isEmpty();
  }

  @Test
  void aLockThatNeverOutlastsItsBackoffIsAProblem() {
    for (int i = 0; i < 10; i++) {
      lose();
      acquire(leader, LOCK);
      world.run(3_000);
    }
    assertThat(leader.detectionProblem()).isPresent();
  }

  @Test
  void aClientWithoutASessionWakesToReportTheCauseAndItsEnd() {
    StoreClient idle = world.client("idle");
    acquire(idle, 9);
    idle.on(new StoreEvent.LockChanged(OptionalLong.empty(), Optional.of("a pooler"), true));
    world.run(20_000);
    assertThat(idle.detectionProblem()).contains("a pooler");
    assertThat(idle.spins()).isFalse();

    acquire(idle, 9);
    world.run(1_000);
    assertThat(idle.detectionProblem()).isEmpty();
    assertThat(idle.spins()).isFalse();
  }

  @Test
  void aStoreWithoutLocksIsNoProblemUntilTwentySecondsAfterOneIsBorrowed() {
    StoreClient client = world.client("plain");
    client.open();
    client.on(new StoreEvent.LockChanged(OptionalLong.empty(), Optional.of("no locks")));
    world.run(30_000);
    assertThat(client.detectionProblem()).isEmpty();

    client.on(new StoreEvent.LockChanged(OptionalLong.empty(), Optional.empty(), true));
    world.run(19_999);
    assertThat(client.detectionProblem()).isEmpty();
    world.run(1_000);
    assertThat(client.detectionProblem()).isPresent();
  }

  private void failProbes() {
    standby
        .wire()
        .rejects(call ->
            call instanceof StoreAction.ProbeLocks it
                ? Optional.of(new StoreEvent.LocksProbed(it.call(), Optional.empty()))
                : Optional.empty());
    world.run(19_000);
    assertThat(standby.detectionProblem()).isEmpty();
    world.run(2_100);
    assertThat(standby.detectionProblem()).contains("a lock cannot be probed");
  }

  @Test
  void probesThatKeepFailingAreAProblemUntilOneSucceedsOrNoneIsNeeded() {
    failProbes();
    standby.wire().rejects(_ -> Optional.empty());
    world.run(1_100);
    assertThat(standby.detectionProblem()).isEmpty();

    failProbes();
    leader.close();
    world.run(100);
    assertThat(standby.detectionProblem()).isEmpty();
  }

  @Test
  void aProbeThatIsNeverAnsweredIsAProblemAfterTwentySeconds() {
    standby
        .wire()
        .rejects(call ->
            Optional.<StoreEvent>of(new StoreEvent.Woken())
                .filter(_ -> call instanceof StoreAction.ProbeLocks));
    world.run(19_900);
    assertThat(standby.detectionProblem()).isEmpty();
    world.run(RENEWAL_MILLIS + 200);
    assertThat(standby.detectionProblem()).contains("a lock cannot be probed");
  }

  @Test
  void anOutageOfTheCoordinatorIsNoProblemOfTheProbes() {
    world.away(true);
    for (int i = 0; i < 30; i++) {
      world.run(1_000);
      assertThat(standby.detectionProblem()).isEmpty();
    }
  }

  @Test
  void l1_aReleaseJustBeforeACrashIsNoWithdrawal() {
    leader.release(leader.token(), EndReason.RESIGNED, Optional.empty());
    world.locks().remove(LOCK);
    world.run(10);
    assertCrashIsDetected();
  }
}
