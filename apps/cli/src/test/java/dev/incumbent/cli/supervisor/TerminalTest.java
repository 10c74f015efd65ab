package dev.incumbent.cli.supervisor;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The command at a terminal, which {@code script} (Debian: bsdutils, essential) provides. */
@Tag("cli")
@Timeout(value = 120, unit = TimeUnit.SECONDS)
final class TerminalTest {
  private static final String INTERRUPT = "\u0003";
  private static final String SUSPEND = "\u001a";

  @TempDir Path directory;
  Rig rig;

  @BeforeEach
  void setUp() {
    rig = new Rig(directory);
  }

  @AfterEach
  void endAll() throws Exception {
    rig.end();
  }

  /** The wrapper, then a shell in the wrapper's group that reads a line. */
  private Talk atTerminal(String command) throws Exception {
    return atTerminal(command, "");
  }

  private Talk atTerminal(String command, String rest) throws Exception {
    String wrapper =
        rig.wrapper(60_000, "sh", "-c", command).stream()
            .map(word -> "'" + word.replace("'", "'\\''") + "'")
            .collect(Collectors.joining(" "));
    Path program =
        Files.writeString(
            directory.resolve("program.sh"),
            wrapper + rest + "\necho \"code $?\"\nread x; echo \"back $x\"");
    return rig.start(new ProcessBuilder("script", "-qec", "sh " + program, "/dev/null"));
  }

  @Test
  void commandReadsTheTerminalAndReleasesIt() throws Exception {
    Talk talk = atTerminal("echo ready; read line; echo \"got $line\"; exit 6");
    talk.line("ready");

    talk.write("hello\n");
    talk.line("got hello");
    talk.line("code 6");
    talk.write("again\n");

    talk.line("back again");
  }

  /** Ctrl-C then reaches the wrapper, which stops the processes that ignore it. */
  @Test
  void remainingProcessesDoNotKeepTheTerminal() throws Exception {
    String inBackground = "set -- $(cat /proc/self/stat); [ $5 != $8 ]";
    Talk talk = atTerminal("(until " + inBackground + "; do sleep 0.05; done; echo late) & exit 6");

    talk.line("late");
    talk.line("code 6");
  }

  @Test
  void commandInAPipelineFindsNothingToReadInsteadOfStopping() throws Exception {
    atTerminal("read line; echo \"read $?\"", " | cat").line("read 1");
  }

  @Test
  void interruptKeyReachesTheCommandOnly() throws Exception {
    Talk talk = atTerminal("trap 'echo interrupted; exit 9' INT; echo ready; read line");
    talk.line("ready");

    talk.write(INTERRUPT);

    talk.line("code 9");
    assertThat(talk.text()).contains("interrupted");
    talk.write("again\n");
    talk.line("back again");
  }

  @Test
  void suspendKeyDoesNotStopTheCommand() throws Exception {
    Talk talk = atTerminal("echo ready; read line; echo \"got $line\"");
    talk.line("ready");

    talk.write(SUSPEND);
    talk.write("hello\n");

    talk.line("got hello");
    talk.line("code 0");
  }
}
