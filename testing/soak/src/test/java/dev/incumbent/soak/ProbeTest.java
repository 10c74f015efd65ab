package dev.incumbent.soak;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.soak.Measure.Kind;
import dev.incumbent.testing.DefaultSignals;
import java.io.FileOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("soak")
final class ProbeTest {
  /** Leaks one of everything for each line that it reads. */
  public static final class Leaky {
    private static final List<Object> KEPT = new ArrayList<>();

    public static void main(String[] arguments) throws IOException {
      for (int next; (next = System.in.read()) >= 0; ) {
        if (next == '\n') {
          var file = new FileOutputStream("file-" + KEPT.size());
          file.write(new byte[100]);
          KEPT.addAll(List.of(new Leaky(), new byte[10_000], file));
          new Thread(LockSupport::park).start();
          new ProcessBuilder("cat").start(); // ends with this process
          System.err.println("leaked");
          System.out.println("done");
        }
      }
    }
  }

  @Test
  void detectsEachKindOfLeak() throws Exception {
    try (Soak soak = new Soak("leaky")) {
      Subject leaky = soak.program("leaky", Leaky.class);

      soak.repeat("cycles", 4, _ -> leaky.ask("leak"));

      assertThat(soak.leaks())
          .contains(
              "cycles, leaky: instances of " + Leaky.class.getName(),
              "cycles, leaky: live objects",
              "cycles, leaky: live bytes",
              "cycles, leaky: threads",
              "cycles, leaky: descriptors",
              "cycles, leaky: child processes",
              "cycles, leaky: log bytes",
              "cycles, leaky: stored bytes");
    }
  }

  @Test
  void measuresAnotherProgramWithoutEndingIt() throws Exception {
    Process sleep = new ProcessBuilder(DefaultSignals.around(List.of("sleep", "infinity"))).start();
    try {
      assertThat(Probe.read("sleep", sleep.pid()))
          .containsEntry(new Measure("sleep", Kind.THREADS), 1L)
          .doesNotContainKey(new Measure("sleep", Kind.OBJECTS));
      assertThat(sleep.isAlive()).isTrue();
    } finally {
      sleep.destroyForcibly();
    }
  }
}
