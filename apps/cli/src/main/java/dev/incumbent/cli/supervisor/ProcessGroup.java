package dev.incumbent.cli.supervisor;

import dev.incumbent.hosts.ProcessFile;
import dev.incumbent.threads.internal.Daemon;
import java.io.File;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/**
 * Identifies a process group of the command, so that it can be killed if the watchdog fails.
 *
 * <p>The groups are those of the watchdog's last scan of {@code /proc}. It scans a few times a
 * second, or about once a second on a host with 1,000 processes. On an overloaded host the
 * processes may be killed one by one, so one can briefly see another end.
 *
 * @param id the group's id, which is its leader's process id
 * @param startTime when the leader started, in kernel clock ticks; detects reuse of the id
 */
public record ProcessGroup(long id, long startTime) {
  private static final Duration BOUND = Duration.ofSeconds(5);
  private static final Duration FALLBACK_DELAY = Duration.ofMillis(50);

  /** Whether this process has a controlling terminal, wherever its standard streams lead. */
  public static boolean hasTerminal() {
    return stat(ProcessHandle.current().pid(), ProcessFile.TERMINAL).orElse(-1L) != 0;
  }

  /** Parses pairs of an id and a start time. */
  static List<ProcessGroup> parse(List<String> words) {
    List<ProcessGroup> groups = new ArrayList<>();
    for (int i = 0; i < words.size(); i += 2) {
      groups.add(new ProcessGroup(Long.parseLong(words.get(i)), Long.parseLong(words.get(i + 1))));
    }
    return groups;
  }

  /**
   * Sends SIGKILL repeatedly for up to 2 s. Returns whether all processes have exited.
   *
   * @param adopted the other groups of the command, which are killed too
   */
  boolean kill(Perl perl, List<ProcessGroup> adopted) {
    Runnable fallback =
        () -> {
          killCurrentMembers();
          adopted.forEach(ProcessGroup::killCurrentMembers);
        };
    Daemon.start(
        "incumbent-supervisor-kill",
        () -> {
          LockSupport.parkNanos(FALLBACK_DELAY.toNanos());
          fallback.run();
        });
    List<String> arguments = new ArrayList<>(List.of("kill-group"));
    addTo(arguments);
    for (ProcessGroup group : adopted) {
      group.addTo(arguments);
    }
    try {
      return perl.run(BOUND, arguments.toArray(new String[0])).isBlank();
    } catch (IOException _) {
      // This process may exit before that thread acts, or be unable to start it.
      fallback.run();
      return false;
    }
  }

  private void addTo(List<String> arguments) {
    arguments.addAll(List.of(Long.toString(id), Long.toString(startTime)));
  }

  /**
   * On a busy machine, starting perl can outlast the lease. This needs no new process, but Java
   * cannot signal a group at once, so it is only the fallback.
   */
  void killCurrentMembers() {
    String[] names = new File("/proc").list((_, name) -> Character.isDigit(name.charAt(0)));
    if (names == null || stat(id, ProcessFile.START).orElse(startTime) != startTime) {
      return;
    }
    Stream.of(names)
        .map(Long::valueOf)
        .filter(pid -> stat(pid, ProcessFile.GROUP).orElse(-1L) == id)
        // A shell before its children, and the end of a pipeline before its start.
        .sorted(Comparator.comparingLong(pid -> pid == id ? Long.MIN_VALUE : -pid))
        .flatMap(pid -> ProcessHandle.of(pid).stream())
        .toList()
        .forEach(ProcessHandle::destroyForcibly);
  }

  /** Empty if the process has exited. */
  private static Optional<Long> stat(long pid, int field) {
    return ProcessFile.stat(pid).map(fields -> Long.valueOf(fields.get(field)));
  }
}
