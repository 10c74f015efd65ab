package dev.incumbent;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.FileObject;
import javax.tools.ForwardingJavaFileManager;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileManager;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;

/**
 * A fault seeded into one class: its source is changed in one place, compiled, and a test class of
 * the same package run against it, in a class loader of its own.
 */
public final class SeededMutation {
  private static final Path SOURCES = Path.of("src/main/java");
  private static final String OURS = "dev.incumbent.";

  private static final JavaCompiler COMPILER = ToolProvider.getSystemJavaCompiler();

  /** Never closed: it keeps what it has read of the class path for the next mutation. */
  private static final ThreadLocal<JavaFileManager> CLASSES =
      ThreadLocal.withInitial(() -> COMPILER.getStandardFileManager(null, null, null));

  /** Set by {@link MutationPatternsTest}. */
  static final ThreadLocal<Boolean> ONLY_MATCHES = ThreadLocal.withInitial(() -> false);

  /** Ends a test whose pattern has matched, while {@link #ONLY_MATCHES} is set. */
  static final class Matched extends RuntimeException {
    private static final long serialVersionUID = 1;
  }

  private final TreeMap<String, ByteArrayOutputStream> compiled = new TreeMap<>();

  /**
   * The class of that name in or below the package of {@code tests}, with {@code broken} in the one
   * place where it has {@code sound}.
   */
  public static SeededMutation of(Class<?> tests, String name, String sound, String broken) {
    try {
      String ofPackage = tests.getPackageName();
      Path sources = SOURCES.resolve(ofPackage.replace('.', '/'));
      String source = Files.readString(find(sources, name + ".java"));
      assertThat(source.split(Pattern.quote(sound), -1)).as("'%s' in %s", sound, name).hasSize(2);
      SeededMutation mutation = new SeededMutation();
      if (!ONLY_MATCHES.get()) {
        mutation.compile(name, source.replace(sound, broken));
      }
      return mutation;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static Path find(Path directory, String file) throws IOException {
    try (Stream<Path> paths = Files.walk(directory)) {
      return paths.filter(it -> it.endsWith(file)).findFirst().orElse(directory.resolve(file));
    }
  }

  private void compile(String name, String source) throws IOException {
    JavaFileObject file =
        new SimpleJavaFileObject(
            URI.create("string:///" + name + ".java"), JavaFileObject.Kind.SOURCE) {
          @Override
          public CharSequence getCharContent(boolean ignoreEncodingErrors) {
            return source;
          }
        };
    JavaFileManager manager = new Kept(CLASSES.get(), compiled);
    List<String> options =
        List.of("-proc:none", "-nowarn", "-cp", System.getProperty("java.class.path"));
    boolean done = COMPILER.getTask(null, manager, null, options, null, List.of(file)).call();
    assertThat(done).as("the mutation of %s compiles", name).isTrue();
  }

  /** The names of the tests of that class that fail against it. */
  public List<String> convictedBy(Class<?> tests) {
    if (ONLY_MATCHES.get()) {
      throw new Matched();
    }
    try {
      Class<?> mutated = new Loader(compiled).loadClass(tests.getName());
      List<String> failed = new ArrayList<>();
      List<String> passed = new ArrayList<>();
      for (Method method : mutated.getDeclaredMethods()) {
        if (method.isAnnotationPresent(Test.class)) {
          (passes(mutated, method) ? passed : failed).add(method.getName());
        }
      }
      assertThat(passed).as("what a single fault leaves sound").isNotEmpty();
      return failed;
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(e);
    }
  }

  private static boolean passes(Class<?> tests, Method method) throws ReflectiveOperationException {
    var constructor = tests.getDeclaredConstructor();
    constructor.setAccessible(true);
    method.setAccessible(true);
    try {
      method.invoke(constructor.newInstance());
      return true;
    } catch (InvocationTargetException _) {
      return false;
    }
  }

  /** Keeps what is compiled in memory. */
  private static final class Kept extends ForwardingJavaFileManager<JavaFileManager> {
    private final Map<String, ByteArrayOutputStream> classes;

    Kept(JavaFileManager manager, Map<String, ByteArrayOutputStream> classes) {
      super(manager);
      this.classes = classes;
    }

    @Override
    public JavaFileObject getJavaFileForOutput(
        Location location, String name, JavaFileObject.Kind kind, FileObject sibling) {
      return new SimpleJavaFileObject(URI.create("mem:///" + name), kind) {
        @Override
        public OutputStream openOutputStream() {
          return classes.computeIfAbsent(name, _ -> new ByteArrayOutputStream());
        }
      };
    }
  }

  /** Loads all our classes anew: they see only one another. */
  private static final class Loader extends ClassLoader {
    private final Map<String, ByteArrayOutputStream> mutated;

    Loader(Map<String, ByteArrayOutputStream> mutated) {
      super(SeededMutation.class.getClassLoader());
      this.mutated = mutated;
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
      if (!name.startsWith(OURS)) {
        return super.loadClass(name, resolve);
      }
      Class<?> loaded = findLoadedClass(name);
      return loaded != null ? loaded : define(name);
    }

    private Class<?> define(String name) throws ClassNotFoundException {
      ByteArrayOutputStream changed = mutated.get(name);
      String file = name.replace('.', '/') + ".class";
      try (InputStream in = getParent().getResourceAsStream(file)) {
        if (in == null) {
          throw new ClassNotFoundException(name);
        }
        byte[] bytes = changed != null ? changed.toByteArray() : in.readAllBytes();
        return defineClass(name, bytes, 0, bytes.length);
      } catch (IOException e) {
        throw new ClassNotFoundException(name, e);
      }
    }
  }
}
