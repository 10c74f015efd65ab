package dev.incumbent.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.cli.dev.ChildProcesses;
import dev.incumbent.testing.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** {@code dev --hosts}: a network namespace a node, and nothing of it is left. */
@Tag("cli")
@Timeout(240)
@ExtendWith(ClassArchive.class)
class HostsTest {
  @TempDir Path directory;

  @Test
  void givesEachNodeANetworkOfItsOwnAndLeavesNothingWhenKilled() throws Exception {
    try (ChildProcesses children = new ChildProcesses(directory)) {
      DevOnHosts dev = DevOnHosts.start(children, directory);

      CommandLineRun status = CommandLineRun.at(dev.uri(), "status", "--wait=60s");
      assertThat(status.exitCode()).as(status.out() + status.err()).isZero();
      List<Path> networks = dev.nodes().stream().map(HostsTest::network).toList();
      assertThat(networks).hasSize(3).doesNotHaveDuplicates().doesNotContain(network(ownPid()));
      assertThat(dev.networkParts()).as("three hosts, a switch, an interface").hasSize(5);

      dev.process().signal("KILL");

      Await.until(() -> dev.networkParts().isEmpty());
      Await.until(() -> dev.nodes().stream().noneMatch(HostsTest::isThere));
      Await.until(() -> directory.toFile().list((_, name) -> name.endsWith(".sh")).length == 0);
    }
  }

  private static long ownPid() {
    return ProcessHandle.current().pid();
  }

  private static boolean isThere(long pid) {
    return ProcessHandle.of(pid).map(ProcessHandle::isAlive).orElse(false);
  }

  private static Path network(long pid) {
    try {
      return Files.readSymbolicLink(Path.of("/proc", Long.toString(pid), "ns", "net"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
