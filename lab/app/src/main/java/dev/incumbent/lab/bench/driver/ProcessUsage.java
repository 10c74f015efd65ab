package dev.incumbent.lab.bench.driver;

import dev.incumbent.hosts.ChildProcess;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** Reads what processes consume. An amount that the operating system does not report is zero. */
final class ProcessUsage {
  private ProcessUsage() {}

  /** Includes the threads that have ended. */
  static long cpuNanos(List<ChildProcess> processes) {
    return processes.stream()
        .flatMap(it -> ProcessHandle.of(it.pid()).stream())
        .flatMap(it -> it.info().totalCpuDuration().stream())
        .mapToLong(Duration::toNanos)
        .sum();
  }

  /** The CPU time of the JIT compilers' running threads. */
  static long compilerNanos(List<ChildProcess> processes) {
    long nanos = 0;
    for (ChildProcess process : processes) {
      File[] threads = new File("/proc/" + process.pid() + "/task").listFiles();
      for (File thread : threads == null ? new File[0] : threads) {
        if (lines(thread + "/comm").anyMatch(it -> it.contains(" Compiler"))) {
          nanos +=
              lines(thread + "/schedstat")
                  .mapToLong(it -> Long.parseLong(it.split(" ", 2)[0]))
                  .sum();
        }
      }
    }
    return nanos;
  }

  static double residentMebibytes(ChildProcess process) {
    return lines("/proc/" + process.pid() + "/status")
        .filter(line -> line.startsWith("VmRSS:"))
        .mapToDouble(line -> Long.parseLong(line.replaceAll("\\D", "")) / 1_024.0)
        .sum();
  }

  private static Stream<String> lines(String file) {
    try {
      return Files.readAllLines(Path.of(file)).stream();
    } catch (IOException _) {
      return Stream.empty();
    }
  }
}
