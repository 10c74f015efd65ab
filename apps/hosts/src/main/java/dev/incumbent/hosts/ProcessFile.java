package dev.incumbent.hosts;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Reads a process's state from {@code /proc/PID/stat}. */
final class ProcessFile {
  /** Places in {@link #stat}, which begins after the name: the state, the CPU time, the start. */
  static final int STATE = 0;

  static final int USER_TICKS = 11;
  static final int SYSTEM_TICKS = 12;
  static final int START = 19;

  private ProcessFile() {}

  static Optional<List<String>> stat(long pid) {
    try {
      String line = Files.readString(Path.of("/proc", Long.toString(pid), "stat"));
      return Optional.of(List.of(line.substring(line.lastIndexOf(')') + 2).strip().split(" ")));
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /** The CPU time that a process has had, in the kernel's ticks; −1 if it is gone. */
  static long cpuTicks(long pid) {
    return stat(pid)
        .map(s -> Long.parseLong(s.get(USER_TICKS)) + Long.parseLong(s.get(SYSTEM_TICKS)))
        .orElse(-1L);
  }

  /** What each thread of a process has had of the CPUs, by its id; empty if the process is gone. */
  static Map<String, CpuTime> cpuTimes(long pid) {
    Map<String, CpuTime> times = new TreeMap<>();
    try (Stream<Path> threads = Files.list(Path.of("/proc", Long.toString(pid), "task"))) {
      for (Path thread : threads.toList()) {
        findCpuTime(thread).ifPresent(time -> times.put(thread.getFileName().toString(), time));
      }
    } catch (IOException e) {
      return Map.of();
    }
    return times;
  }

  private static Optional<CpuTime> findCpuTime(Path thread) {
    try {
      String[] words = Files.readString(thread.resolve("schedstat")).strip().split(" ", 3);
      return Optional.of(new CpuTime(Long.parseLong(words[0]), Long.parseLong(words[1])));
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /** {@code T} for a stopped one; empty if it is gone. */
  static String state(long pid) {
    return stat(pid).map(s -> s.get(STATE)).orElse("");
  }
}
