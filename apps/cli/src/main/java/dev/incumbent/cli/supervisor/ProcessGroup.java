package dev.incumbent.cli.supervisor;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.OptionalLong;

/**
 * Identifies the command's process group, so that it can be killed if the watchdog fails.
 *
 * @param id the group's id, which is the command's process id
 * @param startTime when the command started, in kernel clock ticks; detects reuse of the id
 */
record ProcessGroup(long id, long startTime) {
  private static final Duration BOUND = Duration.ofSeconds(5);

  /** Fields of {@code /proc/PID/stat}, counted from the one after the name. */
  private static final int GROUP_FIELD = 2;

  private static final int START_TIME_FIELD = 19;

  /** Sends SIGKILL repeatedly for up to 2 s. Returns whether the whole group has exited. */
  boolean kill(Perl perl) {
    killCurrentMembers();
    try {
      String left = perl.run(BOUND, "kill-group", Long.toString(id), Long.toString(startTime));
      return left.isBlank();
    } catch (IOException e) {
      return false;
    }
  }

  /**
   * On a busy machine, starting perl can outlast the lease. It is still needed for the processes
   * that are forked meanwhile, because Java cannot signal a group.
   */
  private void killCurrentMembers() {
    if (stat(id, START_TIME_FIELD).orElse(startTime) != startTime) {
      return;
    }
    for (ProcessHandle process : ProcessHandle.allProcesses().toList()) {
      if (stat(process.pid(), GROUP_FIELD).orElse(-1) == id) {
        process.destroyForcibly();
      }
    }
  }

  /** Empty if the process has exited. */
  private static OptionalLong stat(long pid, int field) {
    try {
      Path file = Path.of("/proc", Long.toString(pid), "stat");
      String text = Files.readString(file, StandardCharsets.ISO_8859_1);
      String[] fields = text.substring(text.lastIndexOf(')') + 1).strip().split(" ", -1);
      return OptionalLong.of(Long.parseLong(fields[field]));
    } catch (IOException | NumberFormatException | IndexOutOfBoundsException e) {
      return OptionalLong.empty();
    }
  }
}
