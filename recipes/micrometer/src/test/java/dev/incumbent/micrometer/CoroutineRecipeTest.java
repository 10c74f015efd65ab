package dev.incumbent.micrometer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.election.Leadership;
import dev.incumbent.election.internal.lineage.Lineage;
import dev.incumbent.test.TestCoordinator;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import kotlin.Unit;
import kotlin.jvm.functions.Function0;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compiles and runs the Kotlin code of the manual. */
@Tag("client")
class CoroutineRecipeTest {
  private static final Path PAGE = Path.of("../../docs/guides/database-fence.md");

  @TempDir Path directory;

  @Test
  void s3_aCoroutineRemembersTheLeadershipOnAnotherDispatcher() throws Exception {
    try (TestCoordinator coordinator = TestCoordinator.start();
        URLClassLoader loader = KotlinSource.compile(recipe(), directory)) {
      coordinator.connect().lead("relay", it -> it.stopSignal().await());
      Leadership leadership = coordinator.awaitLeadership("relay");
      Thread caller = Thread.currentThread();
      CompletableFuture<List<Leadership>> seen = new CompletableFuture<>();
      Function0<Unit> write =
          () -> {
            assertThat(Thread.currentThread()).isNotSameAs(caller);
            seen.complete(Lineage.current().leaderships());
            return Unit.INSTANCE;
          };

      leadership.call(() ->
          loader.loadClass("ProgramKt").getMethod("relay", Function0.class).invoke(null, write));

      assertThat(seen).isCompletedWithValue(List.of(leadership));
      assertThat(Lineage.capture().leaderships()).isEmpty();
    }
  }

  private static String recipe() throws Exception {
    return Pattern.compile("(?s)```kotlin\n(.*?)```")
        .matcher(Files.readString(PAGE))
        .results()
        .map(it -> it.group(1))
        .collect(
            Collectors.joining(
                "", "import kotlin.coroutines.*\nimport kotlinx.coroutines.*\n", ""));
  }
}
