package dev.incumbent.lab.faults.fault;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.hosts.CpuTime;
import dev.incumbent.lab.faults.ClockRate;
import dev.incumbent.lab.faults.ProcessExit;
import dev.incumbent.lab.faults.machine.PacketDelay;
import dev.incumbent.lab.faults.machine.SyncedFiles;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Checks what counts as evidence that a fault took effect. */
class EvidenceTest {
  private static final String NO_SPACE = "No space left on device";
  private static final ProcessExit LOST_VOTES =
      new ProcessExit(2, "starting\nrefused: a node that has lost its votes must not vote\n");

  @Test
  void refusalEvidenceHasExitCodeMessageAndClusterProgress() {
    assertThat(RefusedStartFault.evidence(Optional.of(LOST_VOTES), true))
        .isEqualTo(
            "refused with 2, the others wrote on: refused: a node that has lost its votes must not"
                + " vote");
  }

  @Test
  void runningNodeIsNoRefusal() {
    assertThat(RefusedStartFault.evidence(Optional.empty(), true)).isEmpty();
  }

  @Test
  void anotherCodeOrAnotherReasonIsNoRefusal() {
    assertThat(
            RefusedStartFault.evidence(
                Optional.of(new ProcessExit(137, LOST_VOTES.stderr())), true))
        .isEmpty();
    assertThat(RefusedStartFault.evidence(Optional.of(new ProcessExit(2, "port in use")), true))
        .isEmpty();
  }

  @Test
  void refusalRequiresClusterProgress() {
    assertThat(RefusedStartFault.evidence(Optional.of(LOST_VOTES), false)).isEmpty();
  }

  @Test
  void fullDiskRequiresFailedWritesOfTheNode() {
    assertThat(FullDiskFault.evidence(NO_SPACE, 2, Optional.of(new ProcessExit(125, ""))))
        .isEqualTo(NO_SPACE + ": 2 writes of the node refused, and it ended with 125");
    assertThat(FullDiskFault.evidence(NO_SPACE, 2, Optional.empty())).endsWith("went on");
    assertThat(FullDiskFault.evidence(NO_SPACE, 0, Optional.empty())).isEmpty();
    assertThat(FullDiskFault.evidence("", 2, Optional.empty())).isEmpty();
  }

  @Test
  void starvationRequiresAtMostATenthOfTheWantedCpuTime() {
    assertThat(CpuStarvationFault.evidence(new CpuTime(500_000_000L, 4_500_000_000L)))
        .isEqualTo("their threads waited 4.5 s for a CPU and ran for 0.5 s");
    assertThat(CpuStarvationFault.evidence(new CpuTime(500_000_000L, 4_499_999_999L))).isEmpty();
    assertThat(CpuStarvationFault.evidence(new CpuTime(0, 0))).isEmpty();
  }

  @Test
  void delayRequiresDelayedPacketsAtEveryHostAndReordering() {
    PacketDelay.Counts some = new PacketDelay.Counts(40, 3);
    PacketDelay.Counts inOrder = new PacketDelay.Counts(40, 0);
    PacketDelay.Counts none = new PacketDelay.Counts(0, 0);

    assertThat(DelayFault.evidence(List.of(some, inOrder)))
        .isEqualTo("80 packets waited, 3 were overtaken");
    assertThat(DelayFault.evidence(List.of(some, none))).isEmpty();
    assertThat(DelayFault.evidence(List.of(inOrder, inOrder))).isEmpty();
  }

  @Test
  void wallClockJumpRequiresAReadingByEachProcess() {
    assertThat(WallClockFault.evidence(Map.of("c1", 12L))).isEqualTo("shifted readings: {c1=12}");
    assertThat(WallClockFault.evidence(Map.of("c1", 12L, "n1", 0L))).isEmpty();
  }

  @Test
  void clockRateMustMatchTheRequestedRate() {
    ClockRate slow = new ClockRate(9_910, 10_000);
    ClockRate accurate = new ClockRate(10_000, 10_000);

    assertThat(ClockRateFault.evidence(0.991, Map.of("c1", slow)))
        .isEqualTo("c1's clock ran at 0.9910 for 10000 ms");
    assertThat(ClockRateFault.evidence(0.991, Map.of("c1", slow, "c2", accurate))).isEmpty();
    assertThat(ClockRateFault.evidence(2, Map.of("c1", slow))).isEmpty();
    assertThat(ClockRateFault.evidence(0.5, Map.of("c1", new ClockRate(0, 0)))).isEmpty();
  }

  @Test
  void failingDiskRequiresAFailedSync() {
    assertThat(FailingDiskFault.evidence(2, Optional.of(new ProcessExit(1, ""))))
        .isEqualTo("2 syncs failed, and the node ended with 1");
    assertThat(FailingDiskFault.evidence(2, Optional.empty())).endsWith("went on");
    assertThat(FailingDiskFault.evidence(0, Optional.of(new ProcessExit(1, "")))).isEmpty();
  }

  @Test
  void slowDiskRequiresADelayedSync() {
    assertThat(SlowDiskFault.evidence(3, 100)).isEqualTo("3 syncs took 100 ms longer");
    assertThat(SlowDiskFault.evidence(0, 100)).isEmpty();
  }

  @Test
  void powerLossRequiresAllNodesKilledAndSyncedFilesKept() {
    Map<String, SyncedFiles.Loss> losses = Map.of("n1", new SyncedFiles.Loss(9, 2));

    assertThat(PowerLossFault.evidence(List.of(137, 137), losses))
        .isEqualTo("killed with [137, 137]; n1 has 9 files, 2 lost what was not synced");
    assertThat(PowerLossFault.evidence(List.of(137, 0), losses)).isEmpty();
    assertThat(PowerLossFault.evidence(List.of(137), Map.of("n1", new SyncedFiles.Loss(0, 9))))
        .isEmpty();
  }
}
