package dev.incumbent.cli;

import dev.incumbent.election.Coordinator;
import dev.incumbent.election.Freshness;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.spi.Coordinators;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** One run of the command line in this JVM: its exit code and what it printed. */
public record CommandLineRun(int exitCode, String out, String err) {
  /** Runs it with an empty environment and an empty stdin. */
  public static CommandLineRun of(String... arguments) {
    return with(Map.of(), "", arguments);
  }

  /**
   * Runs it at this coordinator. Unless the arguments say how long, it has a minute: on a busy
   * machine a healthy cluster may answer later than a user would wait.
   */
  public static CommandLineRun at(String uri, String... arguments) {
    List<String> all = new ArrayList<>(List.of("--coordinator", uri));
    List<String> words = List.of(arguments);
    if (!words.contains("--timeout")) {
      all.addAll(List.of("--timeout", "60s"));
    }
    all.addAll(words);
    return of(all.toArray(String[]::new));
  }

  /** Creates a store's tables and id, as its first candidate does. */
  public static void setUpStore(String uri) {
    ClientConfig config = ClientConfig.of("test").withTimeout(Duration.ofMinutes(1));
    try (Coordinator client = Coordinators.connect(uri, config)) {
      var _ = client.elections().list("", "", 1, Freshness.LINEARIZABLE).join();
    }
  }

  /** Runs it. */
  public static CommandLineRun with(
      Map<String, String> environment, String stdin, String... arguments) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ByteArrayOutputStream err = new ByteArrayOutputStream();
    int exitCode =
        Main.execute(
            new Surroundings(
                new ByteArrayInputStream(stdin.getBytes(StandardCharsets.UTF_8)),
                new PrintStream(out, true, StandardCharsets.UTF_8),
                new PrintStream(err, true, StandardCharsets.UTF_8),
                environment),
            arguments);
    return new CommandLineRun(
        exitCode, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8));
  }
}
