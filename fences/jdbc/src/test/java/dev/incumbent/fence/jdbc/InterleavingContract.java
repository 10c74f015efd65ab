package dev.incumbent.fence.jdbc;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.fence.jdbc.Interleaving.Levels;
import dev.incumbent.fence.jdbc.Interleaving.Pace;
import dev.incumbent.fence.jdbc.Interleaving.Verdict;
import java.sql.Connection;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * What every database must show: the right check passes, and each wrong one is detected. Three
 * results stand for READ COMMITTED / REPEATABLE READ / SERIALIZABLE.
 *
 * <pre>
 * check:
 *     PostgreSQL                MySQL, MariaDB           H2
 * the fence's locking read:
 *     correct                   correct                  correct
 * one statement with an unlocked subquery:
 *     broken¹                   broken / waits / waits   broken
 * a plain SELECT first:
 *     broken¹                   broken / broken / waits  broken
 * FOR KEY SHARE (a foreign key):
 *     broken
 * the lock inside a savepoint that is rolled back:
 *     broken                    broken                   broken
 * a lock on a missing row:
 *     broken                    broken / waits / waits   broken
 * claim and first read in one transaction:
 *     correct / broken / 40001  correct                  correct²
 * a token in each data row, which fences no insert:
 *     broken                    broken                   broken
 *
 * ¹ SERIALIZABLE prevents it only if every reader is serializable.
 * ² At READ COMMITTED. It is broken at SERIALIZABLE.
 * </pre>
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class InterleavingContract {
  static final int READ_COMMITTED = Connection.TRANSACTION_READ_COMMITTED;
  static final int REPEATABLE_READ = Connection.TRANSACTION_REPEATABLE_READ;
  static final int SERIALIZABLE = Connection.TRANSACTION_SERIALIZABLE;

  abstract Database database();

  /** Whether this database locks at that level what such a wrong check only reads. */
  boolean isSaved(OldLeaders oldLeader, int levelOfA) {
    return false;
  }

  final List<Integer> levels() {
    return database().isolationLevels();
  }

  final Stream<Levels> pairsOfLevels() {
    return levels().stream().flatMap(a -> levels().stream().map(b -> new Levels(a, b)));
  }

  @ParameterizedTest
  @MethodSource("pairsOfLevels")
  final void s3_claimWaitsForTheWriteThatPassedItsCheck(Levels levels) throws Exception {
    assertThat(run(levels, OldLeaders.RIGHT_CHECK, NewLeaders.WAITING_CLAIM))
        .isEqualTo(Verdict.SEEN);
  }

  @ParameterizedTest
  @MethodSource("pairsOfLevels")
  final void s3_claimEndsTheWriteThatPassedItsCheckAndStays(Levels levels) throws Exception {
    Scene scene = Scene.claimed(database(), 5);
    Verdict verdict =
        Interleaving.run(
            scene, levels, OldLeaders.RIGHT_CHECK, NewLeaders.FENCE_CLAIM, Pace.WHEN_B_IS_DONE);
    assertThat(verdict).isEqualTo(Verdict.REFUSED);
    assertThat(scene.fenceToken()).isEqualTo(6);
  }

  @ParameterizedTest
  @MethodSource("pairsOfLevels")
  final void s3_claimNeverOverlooksTheWriteThatPassedItsCheck(Levels levels) throws Exception {
    assertThat(run(levels, OldLeaders.RIGHT_CHECK, NewLeaders.FENCE_CLAIM))
        .isIn(Verdict.SEEN, Verdict.REFUSED);
  }

  @ParameterizedTest
  @MethodSource("levels")
  final void detectsThatLockingAnAbsentRowIsUnsafe(int level) throws Exception {
    Scene scene = Scene.bare(database());
    Verdict verdict =
        Interleaving.run(
            scene,
            new Levels(level, READ_COMMITTED),
            OldLeaders.ABSENT_ROW_PASSES,
            NewLeaders.INSERTING_CLAIM,
            Pace.WHEN_B_WAITS);
    assertConvicted(verdict, OldLeaders.ABSENT_ROW_PASSES, level);
  }

  @ParameterizedTest
  @MethodSource("levels")
  final void detectsThatAnUnlockedSubselectIsUnsafe(int level) throws Exception {
    assertBroken(level, OldLeaders.UNLOCKED_SUBSELECT, NewLeaders.WAITING_CLAIM);
  }

  @ParameterizedTest
  @MethodSource("levels")
  final void detectsThatAPlainSelectIsUnsafe(int level) throws Exception {
    assertBroken(level, OldLeaders.PLAIN_SELECT, NewLeaders.WAITING_CLAIM);
  }

  @ParameterizedTest
  @MethodSource("levels")
  final void detectsThatALockInARolledBackSavepointIsUnsafe(int level) throws Exception {
    assertBroken(level, OldLeaders.ROLLED_BACK_SAVEPOINT, NewLeaders.WAITING_CLAIM);
  }

  @ParameterizedTest
  @MethodSource("levels")
  final void detectsThatATokenInEachRowIsUnsafe(int level) throws Exception {
    assertBroken(level, OldLeaders.TOKEN_IN_EACH_ROW, NewLeaders.CLAIM_OF_EACH_ROW);
  }

  /** The wrong checks are convicted with the real claim too: it is the check that is wrong. */
  @ParameterizedTest
  @MethodSource("levels")
  final void detectsThatAPlainSelectIsUnsafeWithTheRealClaim(int level) throws Exception {
    assertBroken(level, OldLeaders.PLAIN_SELECT, NewLeaders.FENCE_CLAIM);
  }

  final void assertBroken(int levelOfA, OldLeaders oldLeader, NewLeaders newLeader)
      throws Exception {
    Verdict verdict = run(new Levels(levelOfA, READ_COMMITTED), oldLeader, newLeader);
    assertConvicted(verdict, oldLeader, levelOfA);
  }

  private void assertConvicted(Verdict verdict, OldLeaders oldLeader, int levelOfA) {
    if (isSaved(oldLeader, levelOfA)) {
      assertThat(verdict).isIn(Verdict.SEEN, Verdict.REFUSED);
    } else {
      assertThat(verdict).isEqualTo(Verdict.BROKEN);
    }
  }

  final Verdict run(Levels levels, OldLeaders oldLeader, NewLeaders newLeader) throws Exception {
    Scene scene = Scene.claimed(database(), 5);
    Verdict verdict = Interleaving.run(scene, levels, oldLeader, newLeader, Pace.WHEN_B_WAITS);
    if (verdict == Verdict.BROKEN && newLeader != NewLeaders.CLAIM_OF_EACH_ROW) {
      assertThat(scene.fenceToken()).as("evidence of B's claim").isEqualTo(6);
    }
    return verdict;
  }
}
