package dev.incumbent.cli.gameday;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.gameday.config.GameDayRefusedException;
import dev.incumbent.gameday.fault.CandidateProcesses;
import dev.incumbent.gameday.fault.ProcessEntry;
import dev.incumbent.gameday.fault.ProcessStopper;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/**
 * The kernel discards SIGSTOP and SIGKILL that are sent to a process 1 from its own namespace,
 * although {@code kill} succeeds. Here a JVM in a new namespace signals itself. Requires root.
 */
@Tag("cli")
@Tag("long")
@Timeout(300)
@EnabledOnOs(OS.LINUX)
class IgnoredSignalTest {
  @Test
  void aSignalWithoutEffectIsNotAFault() throws Exception {
    List<String> command =
        new ArrayList<>(List.of("unshare", "--pid", "--fork", "--kill-child", "--mount-proc"));
    command.addAll(List.of(System.getProperty("java.home") + "/bin/java", Init.class.getName()));
    ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
    builder.environment().put("CLASSPATH", System.getProperty("java.class.path"));
    Process init = builder.start();
    try {
      assertThat(new String(init.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
          .contains("SIGSTOP had no effect on process 1", "SIGKILL had no effect on process 1");
    } finally {
      init.destroyForcibly();
    }
  }

  /** Sends both signals at the same time, because each is awaited for 30 s. */
  static final class Init {
    public static void main(String[] arguments) throws Exception {
      ProcessEntry self = ProcessEntry.find(ProcessHandle.current().pid()).orElseThrow();
      new Thread(() -> printRefusal(() -> ProcessStopper.crash(List.of(self)))).start();
      try (ProcessStopper stopper = new ProcessStopper()) {
        // As the candidate's main process, process 1 would have the helper shell paused too.
        Process sleep = new ProcessBuilder("sleep", "600").start();
        ProcessEntry main = ProcessEntry.find(sleep.pid()).orElseThrow();
        printRefusal(() -> stopper.stop(new CandidateProcesses(null, main), List.of(main, self)));
      }
    }

    private static void printRefusal(Runnable fault) {
      try {
        fault.run();
      } catch (GameDayRefusedException e) {
        System.out.println(e.getMessage());
      }
    }
  }
}
