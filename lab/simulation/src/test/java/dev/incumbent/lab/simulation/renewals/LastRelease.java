package dev.incumbent.lab.simulation.renewals;

import dev.incumbent.lab.simulation.renewals.host.HostedReplica;
import dev.incumbent.lab.simulation.renewals.port.Replica;
import dev.incumbent.lab.simulation.renewals.port.Surroundings;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.ToolProvider;

/** Creates replicas that run the classes of the last release, in a class loader of their own. */
final class LastRelease extends URLClassLoader {
  private static final String COMMIT = "10b03c98";

  private static final Path ROOT = Path.of("..", "..");

  private static final Path HOST_SOURCES =
      Path.of("src/test/java", HostedReplica.class.getPackageName().replace('.', '/'));

  private final Path hostClasses;
  private final Constructor<? extends Replica> constructor;

  /**
   * @param classes a jar or directory with that release's {@code api} and {@code core}
   */
  private LastRelease(Path classes, Path hostClasses)
      throws IOException, ReflectiveOperationException {
    super(
        new URL[] {classes.toUri().toURL(), hostClasses.toUri().toURL()},
        LastRelease.class.getClassLoader());
    this.hostClasses = hostClasses;
    constructor =
        loadClass(HostedReplica.class.getName())
            .asSubclass(Replica.class)
            .getConstructor(Replica.Settings.class, Surroundings.class);
  }

  /**
   * Compiles the release from the git history, and caches it under {@code target}. As for the other
   * tests of mixed versions, {@code INCUMBENT_JAR_<commit>} can name a ready jar instead.
   */
  static synchronized LastRelease load()
      throws IOException, InterruptedException, ReflectiveOperationException {
    String ready = System.getenv().getOrDefault("INCUMBENT_JAR_" + COMMIT, "");
    Path classes = ready.isEmpty() ? Path.of("target", "released-" + COMMIT) : ROOT.resolve(ready);
    if (ready.isEmpty() && !Files.exists(classes)) {
      Path building = Files.createTempDirectory(classes.getParent(), "release");
      Path sources = building.resolve("sources.zip").toAbsolutePath();
      archive(sources);
      compileArchive(sources, building);
      Files.delete(sources);
      Files.move(building, classes, StandardCopyOption.ATOMIC_MOVE);
    }
    return new LastRelease(classes, compileHost(classes));
  }

  /** Compiles this version's host against the release, and returns the directory of its classes. */
  private static Path compileHost(Path classes) throws IOException {
    Path output = Files.createTempDirectory(Path.of("target"), "host");
    String classPath = classes + File.pathSeparator + System.getProperty("java.class.path");
    compile(
        Stream.of("HostedLeaderships.java", "HostedReplica.java").map(HOST_SOURCES::resolve),
        classPath,
        output);
    return output;
  }

  @Override
  public void close() throws IOException {
    super.close();
    try (Stream<Path> paths = Files.walk(hostClasses)) {
      for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(path);
      }
    }
  }

  private static void archive(Path zip) throws IOException, InterruptedException {
    Process git =
        new ProcessBuilder(
                "git", "archive", "--output=" + zip, COMMIT, "api/src/main", "core/src/main")
            .directory(ROOT.toFile())
            .redirectErrorStream(true)
            .start();
    String output = new String(git.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (git.waitFor() != 0) {
      throw new IOException(
          "Cannot build %1$s: %2$s. Fetch the full git history, or set INCUMBENT_JAR_%1$s to its jar."
              .formatted(COMMIT, output.strip()));
    }
  }

  /** The sources stay in the archive, so that no gate takes them for the project's. */
  private static void compileArchive(Path zip, Path classes) throws IOException {
    try (FileSystem archive = FileSystems.newFileSystem(zip);
        Stream<Path> paths = Files.walk(archive.getPath("/"))) {
      String annotations = System.getProperty("java.class.path");
      compile(paths.filter(it -> it.toString().endsWith(".java")), annotations, classes);
    }
  }

  private static void compile(Stream<Path> sources, String classPath, Path classes)
      throws IOException {
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    try (var files = compiler.getStandardFileManager(null, null, StandardCharsets.UTF_8)) {
      var units = files.getJavaFileObjectsFromPaths(sources.toList());
      List<String> options = List.of("-proc:none", "-cp", classPath, "-d", classes.toString());
      if (!compiler.getTask(null, files, null, options, null, units).call()) {
        throw new IOException(COMMIT + " or its host does not compile");
      }
    }
  }

  /** It runs in every second process, so restarts both upgrade and downgrade a member. */
  static boolean runsIn(Plan plan, int process) {
    return (plan.seed() / 2 + process) % 2 == 0;
  }

  Replica newReplica(Replica.Settings settings, Surroundings surroundings) {
    try {
      return constructor.newInstance(settings, surroundings);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("the host does not fit the last release", e);
    }
  }

  /** Of the project's classes, only the port comes from the parent. */
  @Override
  protected synchronized Class<?> loadClass(String name, boolean resolve)
      throws ClassNotFoundException {
    if (!name.startsWith("dev.incumbent.") || name.startsWith(Replica.class.getPackageName())) {
      return super.loadClass(name, resolve);
    }
    Class<?> loaded = findLoadedClass(name);
    return loaded != null ? loaded : findClass(name);
  }
}
