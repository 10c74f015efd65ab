package dev.incumbent.lab.packages;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.testing.Await;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * A disposable copy of this machine, with its own files, processes, host name and network. The
 * script {@code boot} creates it. It disappears when it is closed or the JVM dies. Requires root.
 */
final class Host implements AutoCloseable {
  private static final Path BOOT = Path.of("src/test/resources/packages/boot").toAbsolutePath();
  private static final String PATH = "/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

  record Result(int code, String output) {}

  private final Path scratch;
  private final Process namespaces;
  private final long init;

  Host(String name, Path scratch, Path shared) throws IOException {
    this.scratch = scratch;
    Path log = Files.createTempFile(scratch, name, ".log");
    String mountPoint = Files.createTempDirectory(scratch, name).toString();
    namespaces =
        builder(
                log,
                "unshare --mount --net --uts --ipc --pid --fork sh",
                BOOT.toString(),
                mountPoint,
                shared.toString(),
                name)
            .start();
    Await.until(
        name + " has booted",
        () -> !namespaces.isAlive() || Files.readString(log).contains("booted"));
    assertThat(Files.readString(log))
        .as("the suite 'packages' requires Debian, root, namespaces and overlayfs")
        .contains("booted");
    init = namespaces.children().findFirst().orElseThrow().pid();
  }

  /** The id of a process in this host's namespaces. */
  long pid() {
    return init;
  }

  /**
   * Runs a shell script as root in the shared directory, and returns its output. It must succeed.
   */
  String run(String script) throws Exception {
    Result result = attempt(script);
    assertThat(result.code()).as("%s%n%s", script, result.output()).isZero();
    return result.output().strip();
  }

  Result attempt(String script) throws Exception {
    Path log = Files.createTempFile(scratch, "command", ".log");
    int code = start(script, log).waitFor();
    return new Result(code, Files.readString(log));
  }

  /** Starts a script that {@link #stop} can end, with its output in {@code /run/NAME.log}. */
  void background(String name, String script) throws Exception {
    write("/run/" + name + ".sh", script);
    run(
        """
        (sh /run/NAME.sh & echo $! >/run/NAME.pid; wait; rm /run/NAME.pid) >/run/NAME.log 2>&1 &
        until [ -s /run/NAME.pid ] || [ -s /run/NAME.log ]; do sleep 0.1; done
        """
            .replace("NAME", name));
  }

  void stop(String name) throws Exception {
    run("kill $(cat /run/" + name + ".pid)");
    Await.until(name + " has stopped", () -> !Files.exists(file("/run/" + name + ".pid")));
  }

  /** Waits until a file contains the text. */
  void await(String path, String text) {
    Await.until(
        () -> path + " contains '" + text + "':\n" + read(path), () -> read(path).contains(text));
  }

  /** Returns an empty text for a file that cannot be read. */
  String read(String path) {
    try {
      return Files.readString(file(path));
    } catch (IOException _) {
      return "";
    }
  }

  void write(String path, String text) throws IOException {
    Files.createDirectories(file(path).getParent());
    Files.writeString(file(path), text);
  }

  /** The path under which the test sees a file of this host. It must not lead through a link. */
  Path file(String path) {
    return Path.of("/proc/" + init + "/root" + path);
  }

  @Override
  public void close() throws IOException {
    namespaces.getOutputStream().close();
    namespaces.onExit().join();
  }

  private Process start(String script, Path log) throws IOException {
    return builder(
            log,
            "nsenter -t " + init + " -m -n -u -i -p sh -ec",
            "umask 022; cd /srv/shared\n" + script)
        .redirectInput(new File("/dev/null"))
        .start();
  }

  private static ProcessBuilder builder(Path log, String words, String... arguments) {
    ProcessBuilder builder = new ProcessBuilder(words.split(" "));
    builder.command().addAll(List.of(arguments));
    builder.environment().clear();
    builder.environment().putAll(Map.of("PATH", PATH, "DEBIAN_FRONTEND", "noninteractive"));
    return builder.redirectErrorStream(true).redirectOutput(log.toFile());
  }
}
