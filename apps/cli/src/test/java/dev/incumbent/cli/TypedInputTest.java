package dev.incumbent.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/** Input as people type it is taken as meant, or rejected with the form to use. */
final class TypedInputTest {
  @TempDir Path directory;

  private static CommandLineRun run(String line) {
    return CommandLineRun.of(line.split(" ", -1));
  }

  @ParameterizedTest
  @CsvSource({
    "1d, PT24H",
    "1h30m, PT90M",
    "1h 30min, PT90M",
    "30min, PT30M",
    "2 Hours, PT2H",
    "1.5d, PT36H",
    "1m500ms, PT60.5S",
    "0, PT0S"
  })
  void readsDurations(String typed, Duration meant) {
    assertThat(new DurationConverter().convert(typed)).isEqualTo(meant);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "http://h:2379 | use etcd://h:2379",
        "https://a:2379,https://b:2379 | use etcd://a:2379,b:2379?tls=true",
        "http://h:8500/ | use consul://h:8500",
        "a:2181,b:2181 | use zookeeper://a:2181,b:2181/incumbent",
        "10.0.0.1:7480 | use incumbent://10.0.0.1:7480",
        "“etcd://h” | quotation mark"
      })
  void namesTheUriToUse(String typed, String advice) {
    CommandLineRun run = CommandLineRun.of("list", "--coordinator", typed);
    assertThat(run.exitCode()).isEqualTo(ExitCode.BAD_INPUT);
    assertThat(run.err()).contains(advice);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "-h db",
        "-q",
        "-V",
        "-U app",
        "--help",
        "--version",
        "--host=db",
        "--json",
        "--ttl 5s",
        "-- file"
      })
  void runRejectsAnOptionOfACommandWithoutASeparator(String options) {
    CommandLineRun run = run("--coordinator none: run --as x nightly psql " + options);
    assertThat(run.exitCode()).isEqualTo(ExitCode.BAD_INPUT);
    assertThat(run.out()).isEmpty();
    assertThat(run.err()).contains("nothing ran", "Put -- before the command");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "export ./export.sh --json | export -- ./export.sh --json",
        "--as Sesame e -q mysql Sesame -pSesame db | --as … e -q -- mysql … -p… …",
        "--pasword Sesame e job --key=Sesame | --pasword … -- … … --key…",
        "e KEY=Sesame job --json | e -- … … --json"
      })
  void runShowsTheLineWithASeparatorAndWithoutSecrets(String typed, String corrected) {
    assertThat(run("run " + typed).err())
        .contains(": incumbent run " + corrected + System.lineSeparator())
        .doesNotContain("Sesame");
  }

  /** The TTL is out of range, which shows that it was read, and ends the run. */
  @Test
  void runReadsItsOwnOptionsBeforeTheCommand() {
    for (String line : new String[] {"e --ttl 1ms -- psql -h db", "--ttl 1ms e -q head -5 -"}) {
      assertThat(run("run " + line).err()).contains("ttl 1 ms").doesNotContain("Put --");
    }
    assertThat(run("run nightly --help").out()).contains("ELECTION -- COMMAND");
  }

  @Test
  void everySummaryInTheHelpIsAWholeSentence() {
    assertSummaries(Main.commandLine(Surroundings.ofProcess()));
  }

  private static void assertSummaries(CommandLine command) {
    assertThat(command.getCommandSpec().usageMessage().description()[0]).endsWith(".");
    command.getSubcommands().values().forEach(TypedInputTest::assertSummaries);
  }

  @Test
  void serverCheckValidatesWithoutCreatingAnything() {
    Path data = directory.resolve("data");
    CommandLineRun run =
        CommandLineRun.of(
            "server",
            "--check",
            "--bootstrap",
            "--listen=127.0.0.1:1",
            "--peers=127.0.0.1:1, 127.0.0.1:2 ,127.0.0.1:3",
            "--http=:9480",
            "--data=" + data);
    assertThat(run.exitCode()).as(run.err()).isZero();
    assertThat(run.out()).contains("is valid", "[127.0.0.1:1, 127.0.0.1:2, 127.0.0.1:3]");
    assertThat(data).doesNotExist();
  }

  @ParameterizedTest
  @CsvSource({
    "--listen 127.0.0.1:1 --data DIR/new, is empty",
    "--listen 127.0.0.1:1 --data DIR --bootstrap, has no file 'node'",
    "--listen 127.0.0.1:1 --data DIR/file/data --bootstrap, not a directory",
    "--listen 0.0.0.0:1 --data DIR/new --bootstrap, wildcard"
  })
  void serverCheckRejectsWhatWouldNotStart(String options, String cause) throws IOException {
    Files.createFile(directory.resolve("file"));
    CommandLineRun run = run("server --check " + options.replace("DIR", directory.toString()));
    assertThat(run.exitCode()).isEqualTo(ExitCode.BAD_INPUT);
    assertThat(run.err()).contains(cause);
  }

  /** The file is sparse, and larger than an array can be. */
  @Test
  void rejectsAHugeWrongFileWithoutReadingIt() throws IOException {
    Path huge = directory.resolve("huge");
    try (RandomAccessFile file = new RandomAccessFile(huge.toFile(), "rw")) {
      file.setLength(3L << 30);
    }
    assertThat(run("server --config " + huge).err()).contains("is too large");
    assertThat(run("restore " + huge + " --data " + directory.resolve("d")).err())
        .contains("is not a complete, unmodified backup");
  }
}
