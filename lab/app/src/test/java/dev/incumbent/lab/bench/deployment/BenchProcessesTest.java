package dev.incumbent.lab.bench.deployment;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import org.junit.jupiter.api.Test;

class BenchProcessesTest {
  @Test
  void givesServersTheSameOptionsAsTheLauncher() throws IOException {
    assertThat(launcherOptions(BenchProcesses.PROCESSORS_FOR_DEFAULTS))
        .isEqualTo(BenchProcesses.TRIM);
    assertThat(launcherOptions(BenchProcesses.PROCESSORS_FOR_DEFAULTS - 1))
        .isEqualTo(String.join(" ", BenchProcesses.FEW_PROCESSORS));
  }

  private static String launcherOptions(int processors) throws IOException {
    String script =
        ". ../../bin/java.sh; nproc() { echo %s; }; read_arguments server; printf %%s \"$vm\""
            .formatted(processors);
    Process shell = new ProcessBuilder("sh", "-c", script).redirectErrorStream(true).start();
    try (var output = shell.getInputStream()) {
      return new String(output.readAllBytes(), UTF_8);
    }
  }
}
