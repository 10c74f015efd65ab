package dev.incumbent.cluster.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.cluster.node.NodeWarmUp.HostWarmUp;
import java.io.BufferedReader;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("cluster")
final class HostWarmUpTest {
  /** Each leader writes as it is elected and, but for the last, in the next term. */
  @Test
  void itsLeadersDieAndFollowEachOther() {
    assertThat(HostWarmUp.run().value("rehearsal").orElseThrow().version())
        .isEqualTo(2 * HostWarmUp.TERMS - 1);
  }

  /** The JVM defines a class for each pattern switch that it links. */
  @Test
  void linksThePatternSwitchesThatOnlyALeaderReaches() throws Exception {
    Process jvm =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-Xlog:class+load:stdout:none",
                "-cp",
                System.getProperty("java.class.path"),
                WarmUpMain.class.getName())
            .redirectErrorStream(true)
            .start();
    try (BufferedReader loaded = jvm.inputReader()) {
      assertThat(
              loaded
                  .lines()
                  .filter(line -> line.contains("$$TypeSwitch"))
                  .map(line -> line.replaceAll("^[a-z.]+|\\$\\$.*", "")))
          .contains("HostDriver", "OperatorAudit", "QueryAnswers", "QueryCodec");
    }
    assertThat(jvm.waitFor()).isZero();
  }

  static final class WarmUpMain {
    static void main() {
      var _ = HostWarmUp.run();
    }
  }
}
