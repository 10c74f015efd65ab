package dev.incumbent.hosts;

import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/** Reads a process's state from {@code /proc/PID/stat}. */
public final class ProcessFile {
  /** Indexes into {@link #stat}, whose fields start after the command name. */
  public static final int STATE = 0;

  public static final int PARENT = 1;
  public static final int GROUP = 2;
  public static final int TERMINAL = 4;
  static final int USER_TICKS = 11;
  static final int SYSTEM_TICKS = 12;
  public static final int START = 19;

  private ProcessFile() {}

  /**
   * Returns the fields after the command name, which may contain spaces, parentheses and bytes of
   * any encoding. Empty if the process has exited.
   */
  public static Optional<List<String>> stat(long pid) {
    try {
      Path file = Path.of("/proc", Long.toString(pid), "stat");
      String line = Files.readString(file, StandardCharsets.ISO_8859_1);
      String[] fields = line.substring(line.lastIndexOf(')') + 1).strip().split(" ", -1);
      return fields.length > START ? Optional.of(List.of(fields)) : Optional.empty();
    } catch (IOException _) {
      return Optional.empty();
    }
  }

  /** Returns a process's CPU time in kernel ticks; −1 if it has exited. */
  static long cpuTicks(long pid) {
    return stat(pid)
        .map(s -> Long.parseLong(s.get(USER_TICKS)) + Long.parseLong(s.get(SYSTEM_TICKS)))
        .orElse(-1L);
  }

  /** Returns the CPU times of a process's threads by thread id; empty if it has exited. */
  static Map<String, CpuTime> cpuTimes(long pid) {
    Map<String, CpuTime> times = new TreeMap<>();
    try (Stream<Path> threads = Files.list(Path.of("/proc", Long.toString(pid), "task"))) {
      for (Path thread : threads.toList()) {
        findCpuTime(thread).ifPresent(time -> times.put(thread.getFileName().toString(), time));
      }
    } catch (IOException _) {
      times.clear();
    }
    return times;
  }

  private static Optional<CpuTime> findCpuTime(Path thread) {
    try {
      String[] fields = Files.readString(thread.resolve("schedstat")).strip().split(" ", 3);
      return Optional.of(new CpuTime(Long.parseLong(fields[0]), Long.parseLong(fields[1])));
    } catch (IOException _) {
      return Optional.empty();
    }
  }

  /** Returns the state, such as {@code T} for a stopped process; empty if it has exited. */
  public static String state(long pid) {
    return stat(pid).map(s -> s.get(STATE)).orElse("");
  }

  /**
   * Waits until SIGSTOP has stopped every thread. On a busy machine, they can still run, and
   * commit, after {@code kill} has returned. Returns immediately without {@code /proc}.
   */
  public static void awaitStopped(long pid) {
    long startNanos = System.nanoTime();
    while (hasRunningThread(pid)) {
      if (System.nanoTime() - startNanos > TimeUnit.MINUTES.toNanos(1)) {
        throw new IllegalStateException("process " + pid + " still runs a minute after SIGSTOP");
      }
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
    }
  }

  private static boolean hasRunningThread(long pid) {
    String[] threads = new File("/proc/" + pid + "/task").list();
    return threads != null
        && Stream.of(threads).anyMatch(id -> state(Long.parseLong(id)).matches("[RSD]"));
  }
}
