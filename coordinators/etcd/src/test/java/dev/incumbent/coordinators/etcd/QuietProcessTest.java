package dev.incumbent.coordinators.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.error.UnavailableException;
import dev.incumbent.hosts.Ports;
import dev.incumbent.testing.EtcdServer;
import dev.incumbent.testing.Leading;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What the libraries do to a process that uses them: keep it alive, or fill its log. */
@Tag("etcd")
@Timeout(240)
final class QuietProcessTest {
  private static final int CALLS = 20;

  @TempDir Path directory;

  /** Uses one store, and another that nobody answers; closes neither, and returns. */
  public static void main(String[] args) throws Exception {
    EtcdLeaseStore store = EtcdStores.open(args[0]);
    store.onChange(_ -> {});
    store.clusterId();
    store.compareAndSet(Leading.ORDERS, 0, EtcdStores.record(1, "x"));
    EtcdLeaseStore refused = EtcdStores.open(args[1], Duration.ofSeconds(1));
    refused.onChange(_ -> {});
    for (int i = 0; i < CALLS; i++) {
      try {
        refused.read(Leading.ORDERS);
      } catch (UnavailableException _) {
        TimeUnit.MILLISECONDS.sleep(50);
      }
    }
    System.out.println("returns");
  }

  @Test
  void exitsByItselfWithoutOutput() throws Exception {
    EtcdServer server = EtcdServer.begin();
    Path printed = directory.resolve("printed");
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                EtcdStores.MACHINE_ID,
                "-cp",
                System.getProperty("java.class.path"),
                QuietProcessTest.class.getName(),
                EtcdStores.newPlace(server),
                "etcd://127.0.0.1:" + Ports.free())
            .redirectErrorStream(true)
            .redirectOutput(Redirect.to(printed.toFile()))
            .start();
    try {
      boolean ended = process.waitFor(120, TimeUnit.SECONDS);
      assertThat(Files.readString(printed)).isEqualTo("returns\n");
      assertThat(ended).isTrue();
      assertThat(process.exitValue()).isZero();
    } finally {
      process.destroyForcibly();
      server.stop();
    }
  }
}
