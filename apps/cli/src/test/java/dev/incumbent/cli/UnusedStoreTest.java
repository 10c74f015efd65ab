package dev.incumbent.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.election.Coordinator;
import dev.incumbent.testing.Leading;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands that only read create nothing. {@code RunContract} repeats this on each server. */
@Timeout(180)
final class UnusedStoreTest {
  @TempDir Path directory;

  @ParameterizedTest
  @CsvSource({
    "list, 0",
    "list --stale, 0",
    "status, 0",
    "show orders, 1",
    "show orders --key 7, 1",
    "check orders --token 1, 1",
    "get k, 2",
    "backup FILE, 2",
    "observe --timeout 500ms, 0",
    "wait orders --timeout 500ms, 3",
    "fence show --scope orders --url URL, 1"
  })
  void createsNoDatabase(String command, int exitCode) {
    Path file = directory.resolve("elections");
    for (String url : new String[] {"jdbc:sqlite:" + file, "jdbc:h2:" + file}) {
      String[] words = command.split(" ", -1);
      for (int i = 0; i < words.length; i++) {
        words[i] = words[i].replace("URL", url).replace("FILE", file + ".backup");
      }
      CommandLineRun run = CommandLineRun.at(url, words);
      assertThat(run.exitCode()).as(url + run.out() + run.err()).isEqualTo(exitCode);
      assertThat(directory).as(url).isEmptyDirectory();
    }
  }

  @Test
  void createsNoTables() throws Exception {
    Path file = Files.createFile(directory.resolve("elections"));
    String url = "jdbc:sqlite:" + file;
    assertThat(CommandLineRun.at(url, "list")).isEqualTo(new CommandLineRun(0, "", ""));
    assertThat(CommandLineRun.at(url, "status").out()).endsWith("available  unused\n");
    assertThat(file).content(StandardCharsets.ISO_8859_1).doesNotContain("incumbent_");
  }

  @ParameterizedTest
  @ValueSource(strings = {"jdbc:sqlite:", "jdbc:h2:"})
  void waitsForTheFirstCandidate(String prefix) throws Exception {
    String url = prefix + directory.resolve("elections");
    var waiting = new FutureTask<>(() -> CommandLineRun.at(url, "wait", "orders"));
    new Thread(waiting).start();
    assertThat(CommandLineRun.at(url, "wait", "orders", "--timeout", "1s").exitCode())
        .isEqualTo(ExitCode.UNREACHABLE);
    assertThat(waiting).isNotDone();
    try (Coordinator candidate = Leading.connect(url)) {
      var _ = Leading.leaderships(candidate, "anna");
      assertThat(waiting.get().out()).startsWith("anna ");
    }
  }
}
