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
  private final Process companion;
  private final Watchdog watchdog = new Watchdog();

  private LabRegistry(Path directory, Path script, Process companion) {
    this.directory = directory;
    this.script = script;
    this.companion = companion;
  }

  /** Begins a run's folder, and starts its companion. */
  static LabRegistry open(String run) {
    Path directory = root().resolve(run);
    try {
      Files.createDirectories(directory);
      long own = ProcessHandle.current().pid();
      Files.writeString(directory.resolve(OWNER), own + " " + startOf(own).orElse(""));
      Files.writeString(directory.resolve(RESOURCES), "");
      Path script = writeScript();
      Process companion =
          new ProcessBuilder("setsid", "sh", script.toString(), directory.toString(), "watch")
              .redirectOutput(ProcessBuilder.Redirect.DISCARD)
              .redirectError(ProcessBuilder.Redirect.DISCARD)
              .start();
      return new LabRegistry(directory, script, companion);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot create the run's directory " + directory, e);
    }
  }

  public Path folder() {
    return directory;
  }

  /** Sends signals to the processes on the hosts. */
  Watchdog watchdog() {
    return watchdog;
  }

  void host(String name) {
    note("host " + name);
  }

  /** Records a mount point before it is mounted, so that it is unmounted with the lab. */
  public void mount(Path point) {
    note("mount " + point);
  }

  void process(long pid) {
    startOf(pid).ifPresent(start -> note("process " + pid + " " + start));
  }

  private synchronized void note(String line) {
    try {
      Files.writeString(directory.resolve(RESOURCES), line + "\n", StandardOpenOption.APPEND);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot record " + line, e);
    }
  }

  /** Ends all of it, through the companion. Idempotent. */
  @Override
  public void close() {
    watchdog.close();
    try {
      companion.getOutputStream().close();
      var unused = companion.waitFor();
      Files.deleteIfExists(script);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Ends what earlier runs left whose own process is gone; returns their names. */
  public static List<String> cleanAll() {
    List<String> cleaned = new ArrayList<>();
    if (!Files.isDirectory(root())) {
      return cleaned;
    }
    try (Stream<Path> runs = Files.list(root())) {
      Path script = writeScript();
      for (Path run : runs.filter(Files::isDirectory).sorted().toList()) {
        if (!ownerLives(run)) {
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

  private static boolean ownerLives(Path run) throws IOException {
    Path owner = run.resolve(OWNER);
    if (Files.notExists(owner)) {
      return false;
    }
    String[] words = Files.readString(owner).strip().split(" ", 2);
    return words.length == 2
        && startOf(Long.parseLong(words[0])).filter(words[1]::equals).isPresent();
  }

  /** When a process started, in the kernel's own count; empty if there is none of that id. */
  static Optional<String> startOf(long pid) {
    return ProcessFile.stat(pid).map(words -> words.get(ProcessFile.START));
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
