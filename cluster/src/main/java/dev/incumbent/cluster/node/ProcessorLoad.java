package dev.incumbent.cluster.node;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/** Decides whether this machine has idle CPU time for background work. */
final class ProcessorLoad {
  private static final Path STATISTICS = Path.of("/proc/stat");
  private static final Pattern PROCESSOR = Pattern.compile("cpu\\d+ .*");

  private ProcessorLoad() {}

  /**
   * Returns whether the one-minute load average is below the number of processors. Also true if the
   * system reports no load, as on Windows, and for benchmarks, which start within a minute of their
   * processes and must measure warm code.
   */
  static boolean leavesRoom() {
    return Boolean.getBoolean("incumbent.quiet")
        || ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage() < processors();
  }

  /**
   * Counts the host's processors, to match the load average. In a container, the JVM counts only
   * those that it may use.
   */
  private static long processors() {
    long own = Runtime.getRuntime().availableProcessors();
    try {
      List<String> lines = Files.readAllLines(STATISTICS);
      return Math.max(own, lines.stream().filter(it -> PROCESSOR.matcher(it).matches()).count());
    } catch (IOException _) {
      return own;
    }
  }
}
