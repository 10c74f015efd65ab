package dev.incumbent.testing;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.incumbent.election.WorkProblem;
import dev.incumbent.fencing.internal.MissingHooks;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.URL;
import java.sql.DriverManager;
import java.util.Enumeration;
import java.util.List;

/**
 * Loads the class path again, as after a library's release that renames a member, class or package.
 * The libraries and the test use the new name, and Incumbent still looks for the old one.
 */
public final class ChangedLibrary extends ClassLoader {
  /** A name that no library has, so that every hook stays intact. */
  public static final String NOTHING = "noLibraryHasThisName";

  private final Class<?> test;
  private final String before;
  private final String after;

  private ChangedLibrary(Class<?> test, String name) {
    super(getPlatformClassLoader());
    this.test = test;
    before = name;
    // Of the same length, so that the bytes of a class file can be replaced in place.
    after = name.substring(0, name.length() - 1) + "_";
  }

  /**
   * Runs a static method of {@code test} that takes a {@code String[]}, with {@code name} renamed.
   *
   * @return the causes of the missing hooks that were reported meanwhile
   */
  @SuppressWarnings("unchecked")
  public static List<String> run(String name, Class<?> test, String method, String... arguments)
      throws ReflectiveOperationException {
    // The JVM searches for drivers once, and the other tests need those of their own loader.
    var _ = DriverManager.getDrivers();
    ClassLoader loader = new ChangedLibrary(test, name);
    Thread thread = Thread.currentThread();
    ClassLoader own = thread.getContextClassLoader();
    thread.setContextClassLoader(loader);
    try {
      Method scenario = loader.loadClass(test.getName()).getDeclaredMethod(method, String[].class);
      scenario.setAccessible(true);
      scenario.invoke(null, (Object) arguments);
      Method causes = loader.loadClass(ChangedLibrary.class.getName()).getDeclaredMethod("causes");
      causes.setAccessible(true);
      return (List<String>) causes.invoke(null);
    } finally {
      thread.setContextClassLoader(own);
    }
  }

  /** Like {@link #run}, for a scenario that must fail. Returns the message of its root cause. */
  public static String failureOf(String name, Class<?> test, String method, String... arguments)
      throws ReflectiveOperationException {
    try {
      throw new AssertionError("It succeeded, and reported " + run(name, test, method, arguments));
    } catch (InvocationTargetException e) {
      Throwable root = e;
      while (root.getCause() != null) {
        root = root.getCause();
      }
      return String.valueOf(root.getMessage());
    }
  }

  static List<String> causes() {
    return MissingHooks.problems().stream().map(WorkProblem::cause).toList();
  }

  @Override
  protected Class<?> findClass(String name) throws ClassNotFoundException {
    String file = original(name.replace('.', '/') + ".class");
    try (InputStream in = test.getClassLoader().getResourceAsStream(file)) {
      if (in == null || name.contains(before)) {
        throw new ClassNotFoundException(name);
      }
      String content = new String(in.readAllBytes(), ISO_8859_1);
      if (!name.startsWith("dev.incumbent.") || name.startsWith(test.getName())) {
        content =
            content
                .replace(before, after)
                .replace(before.replace('.', '/'), after.replace('.', '/'));
      }
      return defineClass(name, content.getBytes(ISO_8859_1), 0, content.length());
    } catch (IOException e) {
      throw new ClassNotFoundException(name, e);
    }
  }

  private String original(String resource) {
    return resource.replace(after.replace('.', '/'), before.replace('.', '/'));
  }

  @Override
  protected URL findResource(String name) {
    return test.getClassLoader().getResource(original(name));
  }

  @Override
  protected Enumeration<URL> findResources(String name) throws IOException {
    return test.getClassLoader().getResources(original(name));
  }
}
