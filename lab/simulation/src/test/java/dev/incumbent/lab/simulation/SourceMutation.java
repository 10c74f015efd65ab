package dev.incumbent.lab.simulation;

import dev.incumbent.lab.simulation.churn.ChurnSimulation;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javax.tools.ToolProvider;

/**
 * Runs the simulation with a source mutation in one production class. The class is recompiled, and
 * everything runs in a separate class loader. This covers the rules that a {@link Mutation} cannot
 * break from outside.
 */
public final class SourceMutation implements AutoCloseable {
  private static final Path SOURCES = Path.of("..", "..", "core", "src", "main", "java");

  /** Set by {@link MutationPatternsTest}. */
  static final ThreadLocal<Boolean> ONLY_MATCHES = ThreadLocal.withInitial(() -> false);

  /** Ends a test whose patterns have matched, while {@link #ONLY_MATCHES} is set. */
  static final class Matched extends RuntimeException {
    private static final long serialVersionUID = 1;
  }

  private final URLClassLoader loader;
  private final Method run;

  /**
   * @param type the class's path below the source root, without the extension
   * @param directory an empty directory for the compiler's output
   * @param replacements pairs of a text, which must occur exactly once, and its replacement
   */
  public SourceMutation(String type, Path directory, String... replacements) throws Exception {
    String source = Files.readString(SOURCES.resolve(type + ".java"));
    for (int i = 0; i < replacements.length; i += 2) {
      source = replaceOnce(source, replacements[i], replacements[i + 1]);
    }
    if (ONLY_MATCHES.get()) {
      throw new Matched();
    }
    Path file = directory.resolve(type + ".java");
    Files.createDirectories(file.getParent());
    Files.writeString(file, source);
    compile(file, directory);
    loader = new URLClassLoader(urls(directory), ClassLoader.getPlatformClassLoader());
    run = loader.loadClass(Simulation.class.getName()).getMethod("run", long.class);
  }

  private static String replaceOnce(String source, String from, String to) {
    int at = source.indexOf(from);
    if (at < 0 || source.indexOf(from, at + 1) >= 0) {
      throw new IllegalArgumentException("not there once: " + from);
    }
    return source.replace(from, to);
  }

  private static void compile(Path file, Path directory) {
    String classPath = System.getProperty("java.class.path");
    int exitCode =
        ToolProvider.getSystemJavaCompiler()
            .run(null, null, null, "-cp", classPath, "-d", directory.toString(), file.toString());
    if (exitCode != 0) {
      throw new IllegalArgumentException(file + " does not compile");
    }
  }

  private static URL[] urls(Path directory) throws IOException {
    List<URL> urls = new ArrayList<>(List.of(directory.toUri().toURL()));
    for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
      urls.add(Path.of(entry).toUri().toURL());
    }
    return urls.toArray(URL[]::new);
  }

  /** An instance of that class as it is loaded beside the mutated one. */
  public Object newInstance(Class<?> type) throws ReflectiveOperationException {
    return loader.loadClass(type.getName()).getConstructor().newInstance();
  }

  /** The message of the violation in that seed's run, if there is one. */
  Optional<String> violation(long seed) throws ReflectiveOperationException {
    return violation(run, seed);
  }

  /** The same in the churn simulation. */
  Optional<String> churnViolation(long seed) throws ReflectiveOperationException {
    Class<?> churn = loader.loadClass(ChurnSimulation.class.getName());
    return violation(churn.getMethod("run", long.class), seed);
  }

  private static Optional<String> violation(Method run, long seed)
      throws ReflectiveOperationException {
    Object result = run.invoke(null, seed);
    Optional<?> violation = (Optional<?>) result.getClass().getMethod("violation").invoke(result);
    return violation.map(it -> ((Exception) it).getMessage());
  }

  @Override
  public void close() throws IOException {
    loader.close();
  }
}
