package dev.incumbent.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.spi.ThisHost;
import dev.incumbent.threads.internal.Daemon;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Trouble that affects a whole JVM. */
@Tag("client")
@Timeout(60)
class ChildJvmTest {
  /** An injected error cannot show that the code which handles it needs no memory. */
  @Test
  void longRunningWorkRestartsWhileTheHeapIsStillFull() throws Exception {
    assertThat(run(FillsTheHeap.class, "-Xmx16m")).contains("restarted");
  }

  @Test
  void looksUpAHostNameThatDoesNotResolveOnlyOnce(@TempDir Path directory) throws Exception {
    Path hosts = Files.createFile(directory.resolve("hosts"));

    assertThat(run(AsksTwice.class, "-Djdk.net.hosts.file=" + hosts)).contains("cached: true");
  }

  private static String run(Class<?> main, String option) throws Exception {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    String classPath = System.getProperty("java.class.path");
    Process child =
        new ProcessBuilder(java, option, "-XX:+UseSerialGC", "-cp", classPath, main.getName())
            .redirectErrorStream(true)
            .start();
    return new String(child.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
  }

  static final class FillsTheHeap {
    private static Object @Nullable [] rows;
    private static int starts;

    public static void main(String[] args) {
      Daemon.lasting(FillsTheHeap::work).run();
      System.out.println("restarted");
    }

    private static void work() {
      if (++starts > 1) {
        rows = null;
        return;
      }
      while (true) {
        rows = new Object[] {rows};
      }
    }
  }

  static final class AsksTwice {
    /** Each failed lookup yields another string object. */
    @SuppressWarnings("ReferenceEquality")
    public static void main(String[] args) {
      String first = ThisHost.name();
      System.out.println("cached: " + (first == ThisHost.name()));
    }
  }
}
