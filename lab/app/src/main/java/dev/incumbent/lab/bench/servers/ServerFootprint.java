package dev.incumbent.lab.bench.servers;

import dev.incumbent.hosts.ChildProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The combined resource usage of some servers.
 *
 * @param amounts the usage of each resource, in its unit
 */
public record ServerFootprint(Map<Resource, Double> amounts) {
  private static final double KIB_PER_MIB = 1_024;
  private static final double BYTES_PER_MIB = 1 << 20;

  /** A measured resource. */
  public enum Resource {
    MEMORY("memory", "MiB"),
    THREADS("threads", "threads"),
    DESCRIPTORS("descriptors", "descriptors"),
    LOG("log", "MiB"),
    SNAPSHOTS("snapshots", "MiB");

    private final String label;
    private final String unit;

    Resource(String label, String unit) {
      this.label = label;
      this.unit = unit;
    }

    String label() {
      return label;
    }

    String unit() {
      return unit;
    }
  }

  public ServerFootprint {
    amounts = Map.copyOf(amounts);
  }

  public double amount(Resource resource) {
    return amounts.getOrDefault(resource, 0.0);
  }

  /**
   * Measures these processes, whose data is below that directory. Requires Linux's {@code /proc}.
   */
  public static ServerFootprint of(List<ChildProcess> servers, Path directory) {
    Map<Resource, Double> amounts = new EnumMap<>(Resource.class);
    try {
      for (ChildProcess server : servers) {
        amounts.merge(Resource.MEMORY, residentMebibytes(server.pid()), Double::sum);
        amounts.merge(Resource.THREADS, statusField(server.pid(), "Threads:"), Double::sum);
        amounts.merge(
            Resource.DESCRIPTORS, entries(process(server.pid()).resolve("fd")), Double::sum);
      }
      amounts.put(Resource.LOG, bytes(directory, "log_") / BYTES_PER_MIB);
      amounts.put(Resource.SNAPSHOTS, bytes(directory, "snapshot") / BYTES_PER_MIB);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot see what the servers take", e);
    }
    return new ServerFootprint(amounts);
  }

  /** The current resident memory of a process. */
  public static double residentMebibytes(long pid) {
    return statusField(pid, "VmRSS:") / KIB_PER_MIB;
  }

  private static double statusField(long pid, String field) {
    Path status = process(pid).resolve("status");
    try (Stream<String> lines = Files.lines(status)) {
      return lines
          .filter(line -> line.startsWith(field))
          .mapToDouble(line -> Double.parseDouble(line.replaceAll("\\D", "")))
          .findFirst()
          .orElseThrow(() -> new IllegalStateException(status + " does not tell " + field));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read " + status, e);
    }
  }

  private static Path process(long pid) {
    return Path.of("/proc", Long.toString(pid));
  }

  private static double entries(Path directory) throws IOException {
    try (Stream<Path> all = Files.list(directory)) {
      return all.count();
    }
  }

  /** The total size of the files with that prefix. A file may be deleted concurrently. */
  private static double bytes(Path directory, String prefix) throws IOException {
    try (Stream<Path> all = Files.find(directory, 10, (path, _) -> isFile(path, prefix))) {
      double sum = 0;
      for (Path file : all.toList()) {
        sum += size(file);
      }
      return sum;
    }
  }

  private static boolean isFile(Path path, String prefix) {
    return path.getFileName().toString().startsWith(prefix) && Files.isRegularFile(path);
  }

  private static double size(Path file) throws IOException {
    try {
      return Files.size(file);
    } catch (NoSuchFileException _) {
      return 0;
    }
  }
}
