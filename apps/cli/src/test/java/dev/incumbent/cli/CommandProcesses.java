package dev.incumbent.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import dev.incumbent.cli.dev.ChildProcesses;
import dev.incumbent.cli.dev.SignalledJvm;
import dev.incumbent.hosts.ChildProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/** The command line as processes of its own, at one coordinator; all end with this. */
final class CommandProcesses implements AutoCloseable {
  static final List<String> SMALL =
      List.of(
          "-Xmx128m",
          "--sun-misc-unsafe-memory-access=allow",
          "--enable-native-access=ALL-UNNAMED",
          "-XX:TieredStopAtLevel=1");
  static final Duration PATIENCE = Duration.ofSeconds(90);

  private final ChildProcesses children;
  private final String uri;
  private final AtomicInteger started = new AtomicInteger();

  CommandProcesses(Path directory, String uri) {
    this.children = new ChildProcesses(directory);
    this.uri = uri;
  }

  /** A process that goes on, and what it prints. */
  record Running(ChildProcess child, BlockingQueue<String> lines, Path log) {
    String line() throws InterruptedException {
      return Optional.ofNullable(lines.poll(PATIENCE.toSeconds(), TimeUnit.SECONDS))
          .orElseThrow(() -> new AssertionError(child.name() + " said nothing but:\n" + text(log)));
    }
  }

  private static String text(Path log) {
    try {
      return Files.readString(log);
    } catch (IOException e) {
      return e.toString();
    }
  }

  Running start(List<String> vmOptions, String... arguments) {
    String name = "command-" + started.incrementAndGet();
    List<String> options = Stream.concat(SMALL.stream(), vmOptions.stream()).toList();
    Stream<String> common = Stream.of(Main.class.getName(), "--coordinator", uri);
    BlockingQueue<String> lines = new LinkedBlockingQueue<>();
    ChildProcess child =
        SignalledJvm.start(
            children,
            name,
            options,
            Stream.concat(common, Stream.of(arguments)).toList(),
            lines::add);
    return new Running(child, lines, children.log(name));
  }

  /** Runs it to its end. */
  CommandLineRun run(List<String> vmOptions, String... arguments) throws Exception {
    return ended(start(vmOptions, arguments));
  }

  /** Waits for its end. */
  CommandLineRun ended(Running running) throws Exception {
    assertThat(running.child().awaitEnd(PATIENCE)).as(running.child().name()).isTrue();
    running.child().onSilence().join();
    return new CommandLineRun(
        running.child().exitCode(), String.join("\n", running.lines()), said(running));
  }

  CommandLineRun run(String... arguments) throws Exception {
    return run(List.of(), arguments);
  }

  /** What it printed on stderr so far. */
  String said(Running running) throws IOException {
    return Files.readString(children.log(running.child().name()));
  }

  /**
   * Checks the exit code of a command that ran with {@code --json}, and the error object, which is
   * its last word: what happened before may be logged.
   */
  static void assertFailed(CommandLineRun run, int code, String word) {
    assertThat(run.exitCode()).as(run.out() + run.err()).isEqualTo(code);
    assertThat(run.out()).isEmpty();
    assertThat(run.err()).doesNotContain("\tat ", "Caused by");
    String last = run.err().lines().reduce("", (_, line) -> line);
    JsonObject error = JsonParser.parseString(last).getAsJsonObject().getAsJsonObject("error");
    assertThat(error.get("code").getAsString()).as(run.err()).isEqualTo(word);
    assertThat(error.get("message").getAsString()).isNotEmpty().doesNotContain("Exception");
  }

  @Override
  public void close() {
    children.close();
  }
}
