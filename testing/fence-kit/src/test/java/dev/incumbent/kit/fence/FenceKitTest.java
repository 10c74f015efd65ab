package dev.incumbent.kit.fence;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.kit.fence.FenceUnderTest.PassedWrites;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests the kit: a correct fence passes, and each faulty one fails exactly the listed checks. */
@Tag("kits")
class FenceKitTest {
  private static final Set<String> CHECKS =
      Arrays.stream(FenceKit.class.getMethods())
          .filter(method -> method.isAnnotationPresent(Test.class))
          .map(Method::getName)
          .collect(Collectors.toCollection(TreeSet::new));

  private static List<FaultyFence> faultyFences() {
    return FaultyFence.all();
  }

  private static KitRun run(Supplier<MemoryFence> factory, boolean halfWrites) {
    SeededFence.factory = factory;
    SeededFence.halfWrites = halfWrites;
    return KitRun.of(SeededFence.class);
  }

  @ParameterizedTest
  @EnumSource
  void passesACorrectFence(PassedWrites policy) {
    KitRun run = run(() -> new ConfirmingMemoryFence(policy), true);
    assertThat(run.failed).isEmpty();
    assertThat(run.passed).isEqualTo(CHECKS);
  }

  @Test
  void skipsTheHalfWriteChecksForAnAtomicFence() {
    KitRun run = run(ConfirmingMemoryFence::new, false);
    assertThat(run.failed).isEmpty();
    assertThat(run.skipped)
        .containsExactly(
            "l1_claimSucceedsAgainstABusyFormerLeader",
            "s3_claimDealsWithTheWriteThatPassedItsCheck",
            "s4_writeLastsAsLongAsItsLeadership");
  }

  @Test
  void skipsTheConfirmationChecksForAnOrdinaryFence() {
    KitRun run = run(MemoryFence::new, true);
    assertThat(run.failed).isEmpty();
    assertThat(run.skipped).hasSize(3).allMatch(check -> check.startsWith("l11_"));
  }

  @ParameterizedTest
  @MethodSource("faultyFences")
  void detectsAFaultyFenceWithExactlyTheListedChecks(FaultyFence faulty) {
    Set<String> failed = run(faulty.factory(), true).failed;
    failed.removeAll(faulty.sometimesDetectedBy());
    assertThat(failed).isEqualTo(faulty.detectedBy());
  }

  @Test
  void everyCheckDetectsAFaultyFence() {
    Set<String> detecting = new TreeSet<>();
    faultyFences().forEach(faulty -> detecting.addAll(faulty.detectedBy()));
    assertThat(detecting).isEqualTo(CHECKS);
  }

  @Test
  void noCheckCanBeOverridden() {
    assertThat(FenceKit.class.getMethods())
        .filteredOn(method -> CHECKS.contains(method.getName()))
        .allMatch(method -> Modifier.isFinal(method.getModifiers()))
        .allMatch(method -> method.getName().matches("[scl]\\d+_[a-z]\\w+"));
  }
}
