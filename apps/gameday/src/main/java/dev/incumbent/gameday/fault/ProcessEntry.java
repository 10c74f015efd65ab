package dev.incumbent.gameday.fault;

import dev.incumbent.hosts.ProcessFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * A process as listed in {@code /proc}.
 *
 * @param group its process group
 * @param startTicks when it started, in clock ticks since boot. Together with the id, this
 *     identifies the process even if the id is reused
 * @param state {@code R}, {@code S}, {@code T} for stopped, {@code Z} for exited, and so on
 */
public record ProcessEntry(long pid, long parent, long group, long startTicks, char state) {
  private static final Path PROC = Path.of("/proc");

  /** Whether this machine has {@code /proc}. */
  static boolean isSupported() {
    return Files.isReadable(PROC.resolve("self/stat"));
  }

  /** Returns the process with the given id, if there is one. */
  public static Optional<ProcessEntry> find(long pid) {
    return ProcessFile.stat(pid)
        .map(fields ->
            new ProcessEntry(
                pid,
                Long.parseLong(fields.get(ProcessFile.PARENT)),
                Long.parseLong(fields.get(ProcessFile.GROUP)),
                Long.parseLong(fields.get(ProcessFile.START)),
                fields.get(ProcessFile.STATE).charAt(0)));
  }

  /** Returns all processes, in order of id. */
  static List<ProcessEntry> all() {
    LongStream pids = ProcessHandle.allProcesses().mapToLong(ProcessHandle::pid).sorted();
    return pids.boxed().flatMap(pid -> find(pid).stream()).toList();
  }

  /** Whether this process, and not a later one with its id, is still running. */
  public boolean isAlive() {
    return refresh().filter(entry -> entry.state != 'Z').isPresent();
  }

  /** Reads this process's current entry; empty if it is gone or its id was reused. */
  Optional<ProcessEntry> refresh() {
    return find(pid).filter(entry -> entry.startTicks == startTicks);
  }

  /** Returns the command line; empty if it cannot be read. */
  public String commandLine() {
    try {
      String raw = Files.readString(PROC.resolve(Long.toString(pid)).resolve("cmdline"));
      return raw.replace('\0', ' ').trim();
    } catch (IOException _) {
      return "";
    }
  }

  /** Returns the link targets of the open file descriptors; empty if they cannot be read. */
  List<String> openFiles() {
    try (Stream<Path> files = Files.list(PROC.resolve(Long.toString(pid)).resolve("fd"))) {
      return files.flatMap(file -> link(file).stream()).toList();
    } catch (IOException _) {
      return List.of();
    }
  }

  private static Optional<String> link(Path file) {
    try {
      return Optional.of(Files.readSymbolicLink(file).toString());
    } catch (IOException _) {
      return Optional.empty();
    }
  }
}
