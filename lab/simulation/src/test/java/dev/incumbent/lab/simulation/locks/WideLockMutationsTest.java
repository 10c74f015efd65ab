package dev.incumbent.lab.simulation.locks;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.lab.simulation.Seeds;
import dev.incumbent.lab.simulation.SourceMutation;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.BiPredicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The {@link WideLockSimulation} detects each of these source mutations of unread grants. */
@Tag("simulation")
@Tag("long")
class WideLockMutationsTest {
  private static final long MAX_SEEDS = 3_000;
  private static final String PLAIN = "machine/PlainRecords";
  private static final String SYNC = "records/sync/RecordSync";

  @TempDir private Path directory;

  /** Whether any of the seeds violates the rule. It runs beside the mutated class. */
  public static final class Search implements BiPredicate<long[], String> {
    @Override
    public boolean test(long[] seeds, String rule) {
      for (long seed : seeds) {
        if (WideLockSimulation.run(seed, Optional.empty(), false).violations.containsKey(rule)) {
          System.out.println("seed " + seed + " violates " + rule);
          return true;
        }
      }
      return false;
    }
  }

  @SuppressWarnings("unchecked")
  private void assertDetected(long knownSeed, String rule, String type, String... replacements)
      throws Exception {
    try (var mutation = new SourceMutation("dev/incumbent/core/" + type, directory, replacements)) {
      var search = (BiPredicate<long[], String>) mutation.newInstance(Search.class);
      assertThat(search.test(Seeds.from(knownSeed, MAX_SEEDS), rule))
          .as("%s is violated in %d seeds", rule, MAX_SEEDS)
          .isTrue();
    }
  }

  @Test
  void s2_detectsAMarkerOnAHeldRecord() throws Exception {
    assertDetected(1, "S-2", PLAIN, "election.holder().isEmpty()", "true");
  }

  @Test
  void detectsAMarkerOnARecordWithAWaiter() throws Exception {
    assertDetected(1, "marker", PLAIN, "election.queue().isEmpty()", "true");
  }

  @Test
  void detectsAMarkerOnAPausedRecord() throws Exception {
    assertDetected(
        1, "marker", PLAIN, "election.conditions().equals(ElectionConditions.NONE)", "true");
  }

  @Test
  void detectsAMarkerThatDiscardsAnUncleanEnd() throws Exception {
    assertDetected(1, "marker", PLAIN, "end.reason() == EndReason.RESIGNED", "true");
  }

  @Test
  void detectsAMarkerThatDiscardsATimeout() throws Exception {
    assertDetected(1, "marker", PLAIN, "LockNames.isRoutineNote(end.detail())", "true");
  }

  @Test
  void detectsAMarkerThatDiscardsALongHold() throws Exception {
    assertDetected(1, "marker", PLAIN, "< LONG_HOLD_MILLIS", "< Long.MAX_VALUE");
  }

  @Test
  void detectsATokenThatIsMarkedTwice() throws Exception {
    assertDetected(1, "order", "records/step/UnreadGrants", "before.lease().isPresent()", "true");
  }

  @Test
  void detectsAGrantThatLooksLikeARollback() throws Exception {
    assertDetected(1, "order", PLAIN, "long index = indexBound(token);", "long index = 1;");
  }

  @Test
  void s2_detectsAnUnreadGrantThatIgnoresAFailover() throws Exception {
    assertDetected(1, "S-2", SYNC, "    answeredBy(calls.servers().steadyServer());\n", "");
  }

  @Test
  void s2_detectsAnUnreadGrantOverALeaseThatWasSeenAndRolledBack() throws Exception {
    assertDetected(288, "S-2", SYNC, "known.stream().allMatch(KnownRecord::isMarked)", "true");
  }

  @Test
  void s9_detectsALateGrantThatTheNextWriteDoesNotExclude() throws Exception {
    assertDetected(
        1,
        "S-9",
        SYNC,
        "knowledge.raiseFloor(write.next().token());",
        "participation.notApplied(write);");
  }
}
