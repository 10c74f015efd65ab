package dev.incumbent.coordinators.run;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What somebody reads who has mistyped an address: one line, from us and not from a library. */
@Tag("cli")
@Timeout(300)
@Execution(ExecutionMode.CONCURRENT)
final class UnreachableTest {
  @TempDir Path folder;

  @ParameterizedTest
  @ValueSource(
      strings = {
        "consul://127.0.0.1:1/incumbent",
        "redis://127.0.0.1:1/incumbent",
        "etcd://127.0.0.1:1/incumbent",
        "incumbent://127.0.0.1:1",
        "jdbc:mariadb://127.0.0.1:1/elections",
        "jdbc:postgresql://127.0.0.1:1/elections",
        "mongodb://127.0.0.1:1/elections",
        "zookeeper://127.0.0.1:1/incumbent"
      })
  void namesTheUnresponsiveServerWhileItWaits(String uri) throws Exception {
    String run = "run nightly --wait 20s --coordinator " + uri + " -- true";
    RunnableJar.Answer answer = RunnableJar.run(folder, List.of(), run.split(" ", -1));
    assertThat(answer.exitCode()).as(answer.text()).isEqualTo(3);
    assertThat(answer.text().lines())
        .hasSize(2)
        .allMatch(line -> line.startsWith("incumbent: "))
        .first()
        .asString()
        .contains("no coordinator is available: ", "127.0.0.1:1");
  }
}
