package dev.incumbent.rules.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs the distribution's {@code lib/archive-classes}. */
@Tag("cli")
class ArchiveClassesTest {
  @TempDir private Path directory;
  private Checkout checkout;
  private Path launcher;
  private Path lib;
  private Path temporary;

  @BeforeEach
  void layOutDistribution() throws IOException {
    checkout = new Checkout(directory);
    launcher = checkout.distribution();
    lib = launcher.getParent().resolveSibling("lib");
    temporary = Files.createDirectory(directory.resolve("tmp"));
    checkout.environment.put("TMPDIR", temporary.toString());
  }

  @Test
  @Timeout(value = 15, unit = TimeUnit.MINUTES)
  void archivesTheClassesOfAServerAlthoughItsFirstPortIsInUse() throws Exception {
    Files.copy(
        Checkout.REAL_ROOT.resolve("apps/cli/target/incumbent.jar"),
        lib.resolve("incumbent.jar"),
        StandardCopyOption.REPLACE_EXISTING);
    Path settings = directory.resolve("settings");
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      checkout.javaThat(
          """
          case "$*" in *'--config server.yaml')
            [ -e '%1$s' ] || set -- "$@" --listen 127.0.0.1:%2$d
            cat server.yaml >>'%1$s'
          esac
          exec '%3$s/bin/java' "$@"
          """
              .formatted(settings, taken.getLocalPort(), System.getProperty("java.home")));
      Checkout.Run run = archiveClasses();
      assertThat(run.exitCode()).as(run.err()).isZero();
    }
    assertThat(Files.readAllLines(settings))
        .filteredOn(line -> line.startsWith("listen: 127.0.0.1:"))
        .hasSizeGreaterThan(1);
    assertThat(temporary).isEmptyDirectory();

    checkout.environment.put("INCUMBENT_JAVA_OPTIONS", "-Xshare:on -Xlog:class+load");
    Checkout.Run check =
        checkout.runAs(launcher, "server", "--check", "--listen=127.0.0.1:1", "--data=data");
    assertArchived(check, "dev.incumbent.cluster.node.Node");
    try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      String uri = "--coordinator=jdbc:postgresql://127.0.0.1:" + silent.getLocalPort() + "/none";
      Checkout.Run show = checkout.runAs(launcher, "show", "orders", uri);
      assertArchived(show, "org.postgresql.core.v3.ConnectionFactoryImpl");
      assertArchived(show, "picocli.CommandLine$Model$UsageMessageSpec");
    }
  }

  private static void assertArchived(Checkout.Run run, String name) {
    assertThat(run.out().lines().filter(line -> line.contains(" " + name + " ")))
        .singleElement()
        .asString()
        .endsWith("source: shared objects file");
  }

  @Test
  void keepsTheArchiveForCommandsIfNoNodeStartsOnAnyOfItsPorts() throws Exception {
    Path addresses = directory.resolve("addresses");
    Files.createFile(lib.resolve("classes-25.0.0-server.jsa"));
    checkout.javaThat(
        """
        case "$*" in
          *-Xshare:dump*) for last; do :; done; : >"${last#*=}" ;;
          *'--config server.yaml') grep listen server.yaml >>'%s'; echo no loopback; exit 2 ;;
        esac
        """
            .formatted(addresses));

    Checkout.Run run = archiveClasses();

    assertThat(run.exitCode()).isOne();
    assertThat(run.err()).startsWith("no loopback\n").contains("-server.jsa. The command line");
    List<String> tried = Files.readAllLines(addresses);
    assertThat(tried.stream().distinct()).hasSizeGreaterThan(1);
    assertThat(lib.resolve("classes-25.0.1.jsa")).exists();
    assertThat(lib).isDirectoryNotContaining("glob:**-server.jsa*");
    assertThat(temporary).isEmptyDirectory();
  }

  private Checkout.Run archiveClasses() throws IOException, InterruptedException {
    Checkout.Started started = checkout.start(lib.resolve("archive-classes"));
    try {
      started.process().waitFor();
    } finally {
      started.process().descendants().forEach(ProcessHandle::destroy);
      started.process().destroy();
    }
    return checkout.await(started);
  }
}
