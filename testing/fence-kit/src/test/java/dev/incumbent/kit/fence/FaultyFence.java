package dev.incumbent.kit.fence;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * A fence that breaks one rule.
 *
 * @param description what it does wrong
 * @param detectedBy exactly the checks that must fail
 * @param sometimesDetectedBy the checks that may also fail
 */
record FaultyFence(
    String description,
    Supplier<MemoryFence> factory,
    Set<String> detectedBy,
    Set<String> sometimesDetectedBy) {
  static final String LONG_RACE = "s3_noWriteIsLateInARaceWithAMovingClaim";
  static final String CONTROL = "s3_raceFindsALateWriteWhenTheCheckIsSplit";

  static FaultyFence that(String description, Supplier<MemoryFence> factory, String... detectedBy) {
    return new FaultyFence(description, factory, new TreeSet<>(Set.of(detectedBy)), Set.of());
  }

  /** Adds checks that detect the fault only in some interleavings. */
  FaultyFence andSometimesDetectedBy(String... checks) {
    return new FaultyFence(description, factory, detectedBy, Set.of(checks));
  }

  static List<FaultyFence> all() {
    return Stream.of(
            WriteFaults.all(),
            ClaimFaults.all(),
            RaceFaults.all(),
            InterruptionFaults.all(),
            ConfirmationFaults.all(),
            RejectionFaults.all(),
            ValidLeaderFaults.all())
        .flatMap(List::stream)
        .toList();
  }

  @Override
  public String toString() {
    return description;
  }
}
