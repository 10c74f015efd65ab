package dev.incumbent.shards;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.Incumbent;
import dev.incumbent.test.TestCoordinator;
import dev.incumbent.testing.Await;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs this package as it was in the last release, compiled from the git history, beside today's.
 */
@Tag("client")
class ReleasedShardsTest {
  private static final String COMMIT = "10b03c98";

  @Test
  void aReleasedMemberSharesAGroupWithOneThatHasHooks(@TempDir Path classes) throws Exception {
    compile(classes);
    CountDownLatch opened = new CountDownLatch(1);
    try (Release release = new Release(classes);
        TestCoordinator coordinator = TestCoordinator.start()) {
      Object old = release.start(coordinator.connect());
      Await.until(() -> owned(old) == 8);
      Shards next =
          Shards.of(coordinator.connect(), "g")
              .count(8)
              .address("http://new")
              .rebalanceDelay(Duration.ofSeconds(1))
              .onOpen(_ -> opened.await())
              .onClose(_ -> {})
              .build();
      next.publishError(Optional.of("no broker"));
      next.join();

      Await.until(() -> owned(old) == 4 && next.ownerOf(0).isPresent());
      assertThat(ownerOf(old, 7)).as("of a shard that is opening").doesNotContain("http://new");
      assertThat(next.owned()).isEmpty();

      opened.countDown();
      Await.until(() -> next.owned().size() == 4 && ownerOf(old, 7).endsWith(" at http://new]"));
      Await.until(() -> call(old, "status").toString().contains("members=2, owned=4, unowned=0"));
      next.close();
      Await.until(() -> owned(old) == 8);
      call(old, "close");
    } finally {
      opened.countDown();
    }
  }

  private static Object call(Object target, String method) throws Exception {
    return target.getClass().getMethod(method).invoke(target);
  }

  private static int owned(Object shards) throws Exception {
    return ((List<?>) call(shards, "owned")).size();
  }

  private static String ownerOf(Object shards, int shard) throws Exception {
    return shards.getClass().getMethod("ownerOf", int.class).invoke(shards, shard).toString();
  }

  private static void compile(Path classes) throws IOException, InterruptedException {
    Path zip = classes.resolve("sources.zip");
    Process git =
        new ProcessBuilder("git", "archive", "--output=" + zip, COMMIT, "recipes/shards/src/main")
            .directory(Path.of("..", "..").toFile())
            .redirectErrorStream(true)
            .start();
    String output = new String(git.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(git.waitFor()).as("%s. Fetch the full git history.", output.strip()).isZero();
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    try (FileSystem archive = FileSystems.newFileSystem(zip);
        Stream<Path> paths = Files.walk(archive.getPath("/"));
        var files = compiler.getStandardFileManager(null, null, StandardCharsets.UTF_8)) {
      List<Path> released = paths.filter(it -> it.toString().endsWith(".java")).toList();
      for (Path source : released) {
        Files.writeString(source, withTodaysImports(Files.readString(source)));
      }
      var sources = files.getJavaFileObjectsFromPaths(released);
      String path = System.getProperty("java.class.path");
      List<String> options = List.of("-proc:none", "-cp", path, "-d", classes.toString());
      assertThat(compiler.getTask(null, files, null, options, null, sources).call()).isTrue();
    }
  }

  /** The release uses an internal class that has since moved. */
  private static String withTodaysImports(String source) {
    return source.replace("internal.LeadershipFrame;", "internal.lineage.LeadershipFrame;");
  }

  /** Takes this package from the release, and everything else from today. */
  private static final class Release extends URLClassLoader {
    Release(Path classes) throws IOException {
      super(new URL[] {classes.toUri().toURL()}, Shards.class.getClassLoader());
    }

    Object start(Incumbent incumbent) throws Exception {
      Class<?> shards = loadClass(Shards.class.getName());
      assertThat(shards).isNotEqualTo(Shards.class);
      Object builder =
          shards.getMethod("of", Incumbent.class, String.class).invoke(null, incumbent, "g");
      return call(builder.getClass().getMethod("count", int.class).invoke(builder, 8), "start");
    }

    @Override
    protected synchronized Class<?> loadClass(String name, boolean resolve)
        throws ClassNotFoundException {
      if (!name.startsWith(Shards.class.getPackageName())) {
        return super.loadClass(name, resolve);
      }
      Class<?> loaded = findLoadedClass(name);
      return loaded != null ? loaded : findClass(name);
    }
  }
}
