package dev.incumbent.breaks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.abort;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Runs {@code incumbent faults} from the packaged jar with one seeded bug, and expects the checker
 * to report the violated rule. On a machine that does not support labs the test is skipped, or
 * fails if {@code CI} is set.
 */
@Tag("lab")
@Timeout(value = 3, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("long")
class RedGatesTest {
  private static final String JAVA =
      Path.of(System.getProperty("java.home"), "bin", "java").toString();

  private static final String JARS =
      "../../apps/cli/target/incumbent.jar:../../lab/app/target/incumbent-lab.jar";
  private static final Path BREAKS = Path.of("target/classes");
  private static final int CLEAN = 0;
  private static final int VIOLATED = 1;
  private static final int BAD_INPUT = 2;

  @TempDir private Path directory;

  private record Result(int code, String out, String err) {}

  @ParameterizedTest
  @CsvSource({
    "fence, S-3",
    "token, S-1",
    "stale-read, S-10",
    "recheck, S-7",
    "elected-early, S-4",
    "idle-majority, S-10"
  })
  void detectsSeededBug(String bug, String rule) throws Exception {
    requireLab();

    String history = directory.resolve("history.jsonl").toString();

    Result run =
        faults(JARS + ":" + BREAKS, "--break", bug, "--json", "--history", history, "--seed", "1");

    assertThat(run.code()).as(run.err()).isEqualTo(VIOLATED);
    assertThat(run.out()).doesNotContain("EVIDENCE").contains("\"rule\":\"" + rule + "\"");
  }

  @Test
  void shippedJarsContainNoSeededBug() throws Exception {
    Result run = faults(JARS, "--break", "fence");

    assertThat(run.code()).isEqualTo(BAD_INPUT);
    assertThat(run.err()).contains("requires the faulty implementations");
  }

  private void requireLab() throws Exception {
    Result check = faults(JARS, "--check");
    if (check.code() != CLEAN) {
      assertThat(System.getenv("CI")).as("CI is set, and %s", check.err()).isNull();
      abort("no gate was opened: " + check.err());
    }
  }

  private Result faults(String classPath, String... arguments)
      throws IOException, InterruptedException {
    List<String> command =
        new ArrayList<>(List.of(JAVA, "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
    command.addAll(List.of("-cp", classPath, "dev.incumbent.cli.Main", "faults"));
    command.addAll(List.of(arguments));
    Path out = directory.resolve("out");
    Path err = directory.resolve("err");
    Process process =
        new ProcessBuilder(command)
            .redirectOutput(out.toFile())
            .redirectError(err.toFile())
            .start();
    try {
      int code = process.waitFor();
      return new Result(code, read(out), read(err));
    } finally {
      process.destroy();
    }
  }

  private static String read(Path file) throws IOException {
    return Files.readString(file, StandardCharsets.UTF_8);
  }
}
