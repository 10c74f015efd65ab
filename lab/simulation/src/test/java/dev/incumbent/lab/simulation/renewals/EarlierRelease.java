package dev.incumbent.lab.simulation.renewals;

import dev.incumbent.lab.simulation.renewals.host.CurrentReplica;
import dev.incumbent.lab.simulation.renewals.host.ReleasedReplica;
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
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;

/** Creates replicas that run the classes of an earlier release, in a class loader of their own. */
final class EarlierRelease extends URLClassLoader {
  enum Release {
    V0_10("c8d1979e", ReleasedReplica.class),
    V0_11("1a46070f", CurrentReplica.class);

    private final String commit;
    private final Class<? extends Replica> host;

    Release(String commit, Class<? extends Replica> host) {
      this.commit = commit;
      this.host = host;
    }

    /** Such a release is judged as strictly as this version, in the plans that are not mixed. */
    boolean knowsHeartbeats() {
      return host == CurrentReplica.class;
    }
  }

  private static final Path ROOT = Path.of("..", "..");

  private static final Path HOST_SOURCES =
      Path.of("src/test/java", ReleasedReplica.class.getPackageName().replace('.', '/'));

  private final Release release;
  private final Path hostClasses;
  private final Constructor<? extends Replica> constructor;

  /**
   * @param classes a jar or directory with that release's {@code api} and {@code core}
   */
  private EarlierRelease(Release release, Path classes, Path hostClasses)
      throws IOException, ReflectiveOperationException {
    super(
        new URL[] {classes.toUri().toURL(), hostClasses.toUri().toURL()},
        EarlierRelease.class.getClassLoader());
    this.release = release;
    this.hostClasses = hostClasses;
    constructor =
        loadClass(release.host.getName())
            .asSubclass(Replica.class)
            .getConstructor(Replica.Settings.class, Surroundings.class);
  }

  /**
   * Compiles the release from the git history, and caches it under {@code target}. As for the other
   * tests of mixed versions, {@code INCUMBENT_JAR_<commit>} can name a ready jar instead.
   */
  static synchronized EarlierRelease of(Release release)
      throws IOException, InterruptedException, ReflectiveOperationException {
    String commit = release.commit;
    String ready = System.getenv().getOrDefault("INCUMBENT_JAR_" + commit, "");
    Path classes = ready.isEmpty() ? Path.of("target", "released-" + commit) : ROOT.resolve(ready);
    if (ready.isEmpty() && !Files.exists(classes)) {
      Path building = Files.createTempDirectory(classes.getParent(), "release");
      Path sources = building.resolve("sources.zip").toAbsolutePath();
      archive(commit, sources);
      compile(sources, building);
      Files.delete(sources);
      Files.move(building, classes, StandardCopyOption.ATOMIC_MOVE);
    }
    return new EarlierRelease(release, classes, compileHost(release, classes));
  }

  /** Compiles this version's host against the release, and returns the directory of its classes. */
  private static Path compileHost(Release release, Path classes) throws IOException {
    List<JavaFileObject> sources = new ArrayList<>();
    for (String name :
        Set.copyOf(List.of("HostedLeaderships", "ReleasedReplica", release.host.getSimpleName()))) {
      Path file = HOST_SOURCES.resolve(name + ".java");
      String source = backported(Files.readString(file));
      sources.add(
          new SimpleJavaFileObject(file.toUri(), JavaFileObject.Kind.SOURCE) {
            @Override
            public CharSequence getCharContent(boolean ignoreEncodingErrors) {
              return source;
            }
          });
    }
    Path output = Files.createTempDirectory(Path.of("target"), "host");
    String classPath = classes + File.pathSeparator + System.getProperty("java.class.path");
    List<String> options = List.of("-proc:none", "-cp", classPath, "-d", output.toString());
    if (!ToolProvider.getSystemJavaCompiler()
        .getTask(null, null, null, options, null, sources)
        .call()) {
      throw new IOException("The host does not compile against " + release);
    }
    return output;
  }

  /** Up to 0.11.0, {@code records} is one package, and no class checks its invariants. */
  private static String backported(String source) {
    return source
        .replace(".core.records.step.", ".core.records.")
        .replaceAll("\\w+\\.checkInvariants\\(\\);", "");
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

  private static void archive(String commit, Path zip) throws IOException, InterruptedException {
    Process git =
        new ProcessBuilder(
                "git", "archive", "--output=" + zip, commit, "api/src/main", "core/src/main")
            .directory(ROOT.toFile())
            .redirectErrorStream(true)
            .start();
    String output = new String(git.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (git.waitFor() != 0) {
      throw new IOException(
          "Cannot build %1$s: %2$s. Fetch the full git history, or set INCUMBENT_JAR_%1$s to its jar."
              .formatted(commit, output.strip()));
    }
  }

  /** The sources stay in the archive, so that no gate takes them for the project's. */
  private static void compile(Path zip, Path classes) throws IOException {
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    try (FileSystem archive = FileSystems.newFileSystem(zip);
        Stream<Path> paths = Files.walk(archive.getPath("/"));
        var files = compiler.getStandardFileManager(null, null, StandardCharsets.UTF_8)) {
      var sources =
          files.getJavaFileObjectsFromPaths(
              paths.filter(it -> it.toString().endsWith(".java")).toList());
      String annotations = System.getProperty("java.class.path");
      List<String> options = List.of("-proc:none", "-cp", annotations, "-d", classes.toString());
      if (!compiler.getTask(null, files, null, options, null, sources).call()) {
        throw new IOException(zip + " does not compile");
      }
    }
  }

  /**
   * Whether it runs in place of this version. A release that knows heartbeats does so in every
   * second process, so restarts both upgrade and downgrade a member.
   */
  boolean replaces(Plan plan, int process) {
    return release.knowsHeartbeats() && (plan.seed() / 2 + process) % 2 == 0;
  }

  Replica newReplica(Replica.Settings settings, Surroundings surroundings) {
    try {
      return constructor.newInstance(settings, surroundings);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("the host does not fit the earlier release", e);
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
