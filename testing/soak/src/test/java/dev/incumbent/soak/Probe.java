package dev.incumbent.soak;

import dev.incumbent.soak.Measure.Kind;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Measures any process of this user on Linux, by its id. In a JVM, it also counts the live objects,
 * which pauses that process for a full collection.
 *
 * <p>It needs only the JDK. This prints the slopes of two processes, from 7 points 600 s apart:
 *
 * <pre>java -cp testing/soak/target/test-classes dev.incumbent.soak.Probe 600 7 PID PID</pre>
 */
public final class Probe {
  private static final Pattern CLASS = Pattern.compile("(?m)^ *\\d+: +(\\d+) +(\\d+) +(\\S+)");
  private static final Pattern INTERNED = Pattern.compile("Number of literals +: +(\\d+)");
  private static final Pattern RESIDENT = Pattern.compile("VmRSS:\\s+(\\d+) kB");

  /** The address in a lambda's name differs between class loaders. */
  private static final Pattern ADDRESS = Pattern.compile("/0x\\p{XDigit}+");

  private Probe() {}

  /** Exits with 1 if a process grows. */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    if (arguments.length < 3
        || !Stream.of(arguments).allMatch(it -> it.matches("[1-9]\\d{0,8}"))
        || Integer.parseInt(arguments[1]) < Growth.MIN_POINTS) {
      System.err.println("Usage: Probe INTERVAL-SECONDS POINTS PID..., with at least 3 points");
      System.exit(2);
    }
    Growth growth = new Growth(List.of());
    long startNanos = System.nanoTime();
    for (int point = 0; point < Integer.parseInt(arguments[1]); point++) {
      Thread.sleep(point == 0 ? 0 : Long.parseLong(arguments[0]) * 1_000);
      Map<Measure, Long> values = new HashMap<>();
      for (String pid : List.of(arguments).subList(2, arguments.length)) {
        values.putAll(read(pid, Long.parseLong(pid)));
      }
      growth.add(new Point(Duration.ofNanos(System.nanoTime() - startNanos), 0, values));
    }
    System.out.print(growth.table());
    System.exit(growth.leaks().isEmpty() ? 0 : 1);
  }

  /** Includes the log's size if the standard error is a file. */
  static Map<Measure, Long> read(String name, long pid) throws IOException, InterruptedException {
    ProcessHandle process =
        ProcessHandle.of(pid).orElseThrow(() -> new IOException(name + " is not running"));
    Path proc = Path.of("/proc", Long.toString(pid));
    Map<Measure, Long> values = new HashMap<>();
    // jcmd sends SIGQUIT, which ends any other program.
    if (Files.readString(proc.resolve("maps"), StandardCharsets.ISO_8859_1)
        .contains("/libjvm.so")) {
      values.putAll(liveObjects(name, pid));
    }
    values.put(new Measure(name, Kind.THREADS), entries(proc.resolve("task")));
    values.put(new Measure(name, Kind.DESCRIPTORS), entries(proc.resolve("fd")));
    values.put(new Measure(name, Kind.CHILDREN), process.descendants().count());
    Matcher resident = RESIDENT.matcher(Files.readString(proc.resolve("status")));
    if (resident.find()) {
      values.put(new Measure(name, Kind.RESIDENT_BYTES), Long.parseLong(resident.group(1)) << 10);
    }
    if (Files.isRegularFile(proc.resolve("fd/2"))) {
      values.put(new Measure(name, Kind.LOG_BYTES), Files.size(proc.resolve("fd/2")));
    }
    return values;
  }

  private static Map<Measure, Long> liveObjects(String name, long pid)
      throws IOException, InterruptedException {
    Process jcmd =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "jcmd").toString(),
                "-J-XX:TieredStopAtLevel=1",
                "-J-XX:+UseSerialGC",
                "-J-Dsun.tools.attach.attachTimeout=120000",
                Long.toString(pid),
                // Two collections, because Halt's reserve survives every second one.
                "GC.run\nGC.class_histogram\nVM.stringtable")
            .redirectErrorStream(true)
            .start();
    String histogram = new String(jcmd.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    Map<Measure, Long> values = new HashMap<>();
    for (Matcher line = CLASS.matcher(histogram); line.find(); ) {
      String type = ADDRESS.matcher(line.group(3)).replaceAll("");
      long instances = Long.parseLong(line.group(1));
      values.merge(new Measure(name, Kind.INSTANCES, type), instances, Long::sum);
      values.merge(new Measure(name, Kind.OBJECTS), instances, Long::sum);
      values.merge(new Measure(name, Kind.HEAP_BYTES), Long.parseLong(line.group(2)), Long::sum);
    }
    Matcher interned = INTERNED.matcher(histogram);
    if (jcmd.waitFor() != 0 || values.isEmpty() || !interned.find()) {
      throw new IOException("cannot count the objects of " + name + ": " + histogram);
    }
    // The compiler loads the string constants of each method that becomes hot, which goes on for
    // hours. They count only as live bytes.
    long constants = Long.parseLong(interned.group(1));
    values.merge(new Measure(name, Kind.INSTANCES, "java.lang.String"), -constants, Long::sum);
    values.merge(new Measure(name, Kind.INSTANCES, "[B"), -constants, Long::sum);
    values.merge(new Measure(name, Kind.OBJECTS), -2 * constants, Long::sum);
    return values;
  }

  private static long entries(Path directory) throws IOException {
    try (Stream<Path> entries = Files.list(directory)) {
      return entries.count();
    }
  }
}
