package dev.incumbent.hosts;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Records a run's resources before they are created: processes (with their start time, because ids
 * are reused), hosts and mounts. A watchdog process removes them when the run exits for any reason,
 * and {@link #cleanAll} removes what the watchdog missed.
 *
 * <p>The run's directory is {@code incumbent-faults/RUN} in the temporary directory. Thread-safe.
 */
public final class LabRegistry implements AutoCloseable {
  private static final String RESOURCES = "resources";
  private static final String OWNER = "owner";
  private static final String SCRIPT = "teardown.sh";

  private final Path directory;
  private final Path script;
  private final Process teardown;
  private final Watchdog watchdog = new Watchdog();

  private LabRegistry(Path directory, Path script, Process teardown) {
    this.directory = directory;
    this.script = script;
    this.teardown = teardown;
  }

  /** Creates a run's directory and starts its teardown process. */
  static LabRegistry open(String run) {
    Path directory = root().resolve(run);
    try {
      Files.createDirectories(directory);
      long ownPid = ProcessHandle.current().pid();
      Files.writeString(directory.resolve(OWNER), ownPid + " " + startTime(ownPid).orElse(""));
      Files.writeString(directory.resolve(RESOURCES), "");
      Path script = writeScript();
      Process teardown =
          new ProcessBuilder("setsid", "sh", script.toString(), directory.toString(), "watch")
              .redirectOutput(ProcessBuilder.Redirect.DISCARD)
              .redirectError(ProcessBuilder.Redirect.DISCARD)
              .start();
      return new LabRegistry(directory, script, teardown);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot create the run's directory " + directory, e);
    }
  }

  public Path folder() {
    return directory;
  }

  /** Returns the watchdog that signals the processes on the hosts. */
  Watchdog watchdog() {
    return watchdog;
  }

  void host(String name) {
    append("host " + name);
  }

  /** Records a mount point before it is mounted, so that it is unmounted with the lab. */
  public void mount(Path point) {
    append("mount " + point);
  }

  void process(long pid) {
    startTime(pid).ifPresent(start -> append("process " + pid + " " + start));
  }

  private synchronized void append(String line) {
    try {
      Files.writeString(directory.resolve(RESOURCES), line + "\n", StandardOpenOption.APPEND);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot record " + line, e);
    }
  }

  /** Has the teardown process remove all recorded resources. Idempotent. */
  @Override
  public void close() {
    watchdog.close();
    try {
      teardown.getOutputStream().close();
      var _ = teardown.waitFor();
      Files.deleteIfExists(script);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /** Removes the resources of earlier runs whose owner has exited, and returns their names. */
  public static List<String> cleanAll() {
    List<String> cleaned = new ArrayList<>();
    if (!Files.isDirectory(root())) {
      return cleaned;
    }
    try (Stream<Path> runs = Files.list(root())) {
      Path script = writeScript();
      for (Path run : runs.filter(Files::isDirectory).sorted().toList()) {
        if (!isOwnerAlive(run)) {
          Shell.run("sh", script.toString(), run.toString());
          cleaned.add(run.getFileName().toString());
        }
      }
      Files.deleteIfExists(script);
      return cleaned;
    } catch (IOException e) {
      throw new UncheckedIOException("cannot clean " + root(), e);
    }
  }

  private static boolean isOwnerAlive(Path run) throws IOException {
    Path owner = run.resolve(OWNER);
    if (Files.notExists(owner)) {
      return false;
    }
    String[] fields = Files.readString(owner).strip().split(" ", 2);
    return fields.length == 2
        && startTime(Long.parseLong(fields[0])).filter(fields[1]::equals).isPresent();
  }

  /** Returns a process's start time in kernel ticks; empty if there is no such process. */
  static Optional<String> startTime(long pid) {
    return ProcessFile.stat(pid).map(fields -> fields.get(ProcessFile.START));
  }

  private static Path root() {
    return Path.of(System.getProperty("java.io.tmpdir"), "incumbent-faults");
  }

  private static Path writeScript() throws IOException {
    Path script = Files.createTempFile("incumbent-faults-", ".sh");
    try (InputStream in = LabRegistry.class.getResourceAsStream(SCRIPT)) {
      if (in == null) {
        throw new IOException("the resource " + SCRIPT + " is missing");
      }
      Files.copy(in, script, StandardCopyOption.REPLACE_EXISTING);
    }
    return script;
  }
}
