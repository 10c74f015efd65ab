package dev.incumbent.lab.faults.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Checks the preloaded library's effects on a real process. Skipped without a C compiler. */
@Tag("lab")
class SystemCallShimTest {
  @TempDir private Path directory;

  @BeforeEach
  void requireCompiler() {
    assumeTrue(LabRequirement.COMPILER.missing().isEmpty(), "no C compiler");
  }

  @Test
  void shiftsTheWallClockAndCountsItsReadings() throws Exception {
    SystemCallShim shim = SystemCallShim.in(directory, "some");
    shim.shiftWallClock(-86_400_000);

    long epochSecond = Long.parseLong(run(shim, "date", "+%s"));

    assertThat(epochSecond)
        .isBetween(
            Instant.now().getEpochSecond() - 86_460, Instant.now().getEpochSecond() - 86_390);
    assertThat(shim.shiftedReadings()).isPositive();
  }

  @Test
  void changesNothingByDefault() throws Exception {
    SystemCallShim shim = SystemCallShim.in(directory, "some");

    long epochSecond = Long.parseLong(run(shim, "date", "+%s"));

    assertThat(epochSecond).isCloseTo(Instant.now().getEpochSecond(), within(60L));
    assertThat(run(shim, "sync", "--data", directory.toString())).isEmpty();
    assertThat(shim.shiftedReadings() + shim.failedSyncs() + shim.delayedSyncs()).isZero();
  }

  @Test
  void failsSyncsAndCountsThem() throws Exception {
    SystemCallShim shim = SystemCallShim.in(directory, "some");
    shim.failSyncs(true);

    assertThat(run(shim, "sync", directory.toString())).contains("Input/output error");
    assertThat(shim.failedSyncs()).isEqualTo(1);
  }

  @Test
  void delaysSyncsAndCountsThem() throws Exception {
    SystemCallShim shim = SystemCallShim.in(directory, "some");
    shim.delaySyncs(50);
    long startNanos = System.nanoTime();

    assertThat(run(shim, "sync", "--data", directory.toString())).isEmpty();
    assertThat(System.nanoTime() - startNanos).isGreaterThan(50_000_000);
    assertThat(shim.delayedSyncs()).isEqualTo(1);
  }

  @Test
  void countsTheWritesThatAFullDiskRefused() throws Exception {
    SystemCallShim shim = SystemCallShim.in(directory, "some");

    assertThat(run(shim, "dd", "if=/dev/zero", "of=/dev/full", "bs=1", "count=1"))
        .contains("No space left on device");
    assertThat(shim.refusedWrites()).isEqualTo(1);
  }

  private static String run(SystemCallShim shim, String... command) throws IOException {
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().putAll(shim.environment());
    return new String(builder.start().getInputStream().readAllBytes(), StandardCharsets.UTF_8)
        .strip();
  }
}
