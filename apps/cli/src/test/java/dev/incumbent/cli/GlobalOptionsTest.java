package dev.incumbent.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.election.CoordinatorHealth;
import dev.incumbent.election.CoordinatorHealth.State;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

final class GlobalOptionsTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          jdbc:postgresql://a/db           | 5s  | 10
          jdbc:postgresql://a/db?x=1,2     | 5s  | 10
          jdbc:postgresql://a,b,c/db       | 5s  | 5
          jdbc:postgresql://a,b,c/db       | 12s | 12
          jdbc:postgresql://a/db           | 1s  | 5
          jdbc:postgresql://a/db           | 1h  | 20
          incumbent://a                    | 1h  | 5
          """)
  void dividesTheTimeoutAmongAStoresHosts(String uri, String timeout, int ttlSeconds) {
    GlobalOptions options =
        CommandLine.populateCommand(
            new GlobalOptions(), "--coordinator", uri, "--timeout", "PT" + timeout);

    assertThat(options.timings().ttl()).hasSeconds(ttlSeconds);
  }

  @Test
  void explainsOnceThatTheDefaultClusterIsMissing() {
    assertThat(explain(State.UNREACHABLE, State.UNREACHABLE))
        .containsOnlyOnce("--coordinator")
        .contains("'incumbent dev'");
    assertThat(explain(State.AVAILABLE, State.UNREACHABLE)).isEmpty();
  }

  private static String explain(State... states) {
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    GlobalOptions options = new GlobalOptions();
    options.surroundings(
        new Surroundings(System.in, System.out, new PrintStream(err, true, UTF_8), Map.of()));
    options.explainDefault(
        new CoordinatorHealth(State.UNREACHABLE, Duration.ZERO, CoordinatorHealth.NOT_TRIED));
    for (State state : states) {
      options.explainDefault(new CoordinatorHealth(state, Duration.ZERO, ""));
    }
    return err.toString(UTF_8);
  }
}
