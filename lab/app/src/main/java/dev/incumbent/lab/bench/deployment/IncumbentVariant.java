package dev.incumbent.lab.bench.deployment;

import dev.incumbent.cli.CommandFailedException;
import dev.incumbent.cli.dev.ChildProcesses;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Stream;
import java.util.zip.ZipFile;

/**
 * The default {@link IncumbentSystem} with another build, TLS, or other JVM options.
 *
 * @param jar the build that servers and candidates run, unless it is this one
 * @param jvmOptions the servers' options in place of those that the launcher adds
 */
public record IncumbentVariant(
    String name, Optional<Path> jar, boolean tls, List<String> jvmOptions)
    implements ComparedSystem {
  private static final String EQUAL_COMPILERS = "-equal-compilers";

  /** This build as shipped, with or without mutual TLS on every connection. */
  public static IncumbentVariant shipped(boolean tls) {
    return new IncumbentVariant(
        tls ? "incumbent-tls" : "incumbent",
        Optional.empty(),
        tls,
        BenchProcesses.launcherOptions());
  }

  /** Whether a value of {@code --against} is meant as a variant, rather than as a peer. */
  public static boolean isVariant(String text) {
    return text.contains("=") || text.endsWith(".jar");
  }

  /**
   * Parses a jar's path, or {@code NAME=} followed by any of a jar, {@code tls} and JVM options.
   *
   * @throws CommandFailedException as bad input, if it is neither
   */
  public static IncumbentVariant parse(String text) {
    String[] parts = text.split("=", 2);
    String name = parts.length == 2 ? parts[0] : "other-version";
    if (!name.matches("\\w[\\w.+-]*")) {
      throw CommandFailedException.badInput(
          "--against '" + text + "' has no name. Start it with one, as in 'small=-Xmn8m'");
    }
    Optional<Path> jar = Optional.empty();
    boolean tls = false;
    List<String> options = new ArrayList<>();
    for (String word : parts.length == 2 ? parts[1].strip().split("\\s+", -1) : parts) {
      if (word.startsWith("-")) {
        options.add(word);
      } else if (word.equals("tls")) {
        tls = true;
      } else if (jar.isEmpty() && hasServer(word)) {
        jar = Optional.of(Path.of(word).toAbsolutePath());
      } else {
        throw CommandFailedException.badInput(
            "--against cannot use '"
                + word
                + "'. Give one existing incumbent.jar, tls, or JVM options");
      }
    }
    return new IncumbentVariant(
        name, jar, tls, options.isEmpty() ? BenchProcesses.launcherOptions() : options);
  }

  /** With any other file first on the class path, this build would be measured under its name. */
  private static boolean hasServer(String jar) {
    try (ZipFile zip = new ZipFile(jar)) {
      return zip.getEntry("dev/incumbent/cli/Main.class") != null;
    } catch (IOException _) {
      return false;
    }
  }

  /**
   * Keeps only the memory options, so that the servers have the JVM's default compilers, as
   * ZooKeeper and all clients do. Empty if they have them already.
   */
  public Optional<IncumbentVariant> withEqualCompilers() {
    List<String> memory =
        jvmOptions.stream().filter(it -> it.startsWith("-Xm") || it.endsWith("Pages")).toList();
    return memory.equals(jvmOptions)
        ? Optional.empty()
        : Optional.of(new IncumbentVariant(name + EQUAL_COMPILERS, jar, tls, memory));
  }

  /** Whether the system is a result of {@link #withEqualCompilers}. */
  public static boolean hasEqualCompilers(ComparedSystem system) {
    return system.name().endsWith(EQUAL_COMPILERS);
  }

  private List<String> serverJvmOptions() {
    return Stream.of(BenchProcesses.SERVER_JVM_OPTIONS, List.of(BenchProcesses.QUIET), jvmOptions)
        .flatMap(List::stream)
        .toList();
  }

  @Override
  public SortedMap<String, String> settings() {
    SortedMap<String, String> settings = new IncumbentSystem().settings();
    settings.put(
        "servers", BenchProcesses.SERVERS + " JVMs, " + String.join(" ", serverJvmOptions()));
    jar.ifPresent(it -> settings.put("build", it.toString()));
    if (tls) {
      settings.put("transport", "mutual TLS 1.3 on both ports, P-256 certificates");
    }
    return settings;
  }

  @Override
  public Deployment open(Path directory) throws InterruptedException {
    ChildProcesses children = new ChildProcesses(directory);
    return IncumbentDeployment.open(directory, children, newServers(children, directory));
  }

  @Override
  public SystemServers servers(ChildProcesses children, Path directory) {
    return newServers(children, directory);
  }

  private IncumbentServers newServers(ChildProcesses children, Path directory) {
    jar.ifPresent(children::classPathFirst);
    IncumbentServers servers = new IncumbentServers(children, directory, serverJvmOptions());
    if (tls) {
      servers.requireTls(directory);
    }
    return servers;
  }
}
