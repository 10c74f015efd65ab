package dev.incumbent.kit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.StringWriter;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The template that docs/internals/adapters.md describes compiles, and passes the kits. */
final class NewCoordinatorPageTest {
  private static final Path TEMPLATE = Path.of("../../examples/adapter");
  private static final String SERVICE = "META-INF/services/dev.incumbent.spi.CoordinatorProvider";

  /** Enough checks to show that the adapter is found by its URI and holds elections. */
  private static final Set<String> ELECTIONS =
      Set.of("s1_tokensGrowThroughEveryCleanEnd", "l4_operatorsHandOverIsTheHolders");

  @TempDir Path directory;

  @Test
  @Tag("kits")
  @Tag("ci")
  void theAdapterOnThePageCompilesAndPasses() throws Exception {
    assertThat(compile(sources())).isEmpty();
    Path service = directory.resolve(SERVICE);
    Files.createDirectories(service.getParent());
    Files.writeString(service, "example.ExampleProvider");
    ClassLoader before = Thread.currentThread().getContextClassLoader();
    try (URLClassLoader page = new URLClassLoader(new URL[] {directory.toUri().toURL()}, before)) {
      Thread.currentThread().setContextClassLoader(page);
      Class<?> store = page.loadClass("example.ExampleStoreTest");
      assertPasses(store, KitRun.checks(store), 10);
      assertPasses(page.loadClass("example.ExampleConformanceTest"), ELECTIONS, ELECTIONS.size());
    } finally {
      Thread.currentThread().setContextClassLoader(before);
    }
  }

  /** The checks that need a network, credentials or liveness locks are skipped. */
  private static void assertPasses(Class<?> kit, Set<String> checks, int atLeast) {
    KitRun run = KitRun.of(kit, "", checks);
    assertThat(run.failed()).as(run.reasons().toString()).isEmpty();
    assertThat(run.passed()).hasSizeGreaterThanOrEqualTo(atLeast);
  }

  private List<Path> sources() throws IOException {
    try (Stream<Path> files = Files.list(TEMPLATE)) {
      return files.toList();
    }
  }

  /** Returns the compiler's diagnostics. */
  private String compile(List<Path> sources) throws IOException {
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    StringWriter diagnostics = new StringWriter();
    try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, null)) {
      List<String> options =
          List.of(
              "-proc:none",
              "-Xlint:all",
              "-d",
              directory.toString(),
              "-cp",
              System.getProperty("java.class.path"));
      compiler
          .getTask(
              diagnostics, files, null, options, null, files.getJavaFileObjectsFromPaths(sources))
          .call();
    }
    return diagnostics.toString();
  }
}
