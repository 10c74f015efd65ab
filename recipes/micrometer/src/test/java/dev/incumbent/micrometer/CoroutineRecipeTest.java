package dev.incumbent.micrometer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.election.Leadership;
import dev.incumbent.test.TestCoordinator;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import kotlin.Unit;
import kotlin.jvm.functions.Function0;
import org.jetbrains.kotlin.cli.common.ExitCode;
import org.jetbrains.kotlin.cli.jvm.K2JVMCompiler;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compiles and runs the Kotlin code of the manual. */
@Tag("client")
class CoroutineRecipeTest {
  private static final Path PAGE = Path.of("../../docs/guides/database-fence.md");

  @TempDir Path directory;

  @Test
  void aCoroutineKeepsTheLeadershipAfterADelayAndOnAnotherDispatcher() throws Exception {
    compile();
    URL[] classes = {directory.toUri().toURL()};
    try (TestCoordinator coordinator = TestCoordinator.start();
        URLClassLoader loader = new URLClassLoader(classes, getClass().getClassLoader())) {
      coordinator.connect().lead("relay", it -> it.stopSignal().await());
      Leadership leadership = coordinator.awaitLeadership("relay");
      Thread caller = Thread.currentThread();
      CompletableFuture<Optional<Leadership>> seen = new CompletableFuture<>();
      Function0<Unit> write =
          () -> {
            assertThat(Thread.currentThread()).isNotSameAs(caller);
            seen.complete(CurrentLeadership.find());
            return Unit.INSTANCE;
          };

      leadership.call(
          () ->
              loader.loadClass("RecipeKt").getMethod("relay", Function0.class).invoke(null, write));

      assertThat(seen).isCompletedWithValue(Optional.of(leadership));
      assertThat(CurrentLeadership.find()).isEmpty();
    }
  }

  private void compile() throws Exception {
    String code =
        Pattern.compile("(?s)```kotlin\n(.*?)```")
            .matcher(Files.readString(PAGE))
            .results()
            .map(it -> it.group(1))
            .collect(Collectors.joining());
    String source = Files.writeString(directory.resolve("Recipe.kt"), code).toString();
    String path = System.getProperty("java.class.path");
    String[] arguments = {source, "-no-stdlib", "-cp", path, "-d", directory.toString()};
    assertThat(new K2JVMCompiler().exec(System.err, arguments)).isEqualTo(ExitCode.OK);
  }
}
