package dev.incumbent.lab.servers;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ServerBinariesTest {
  @TempDir private Path root;

  @Test
  void prefersTheNumericallyHighestVersionThatHasTheProgram() throws IOException {
    executable("9.6/bin/initdb");
    Path newest = executable("15/bin/initdb");
    executable("17/bin/psql");

    assertThat(ServerBinaries.findInNewestVersion("initdb", root)).contains(newest);
    assertThat(ServerBinaries.findInNewestVersion("initdb", root.resolve("none"))).isEmpty();
  }

  @Test
  void takesTheFirstMatchOnThePath() throws IOException {
    Path first = executable("b/etcd");
    executable("c/etcd");
    String path = String.join(File.pathSeparator, root + "/a", root + "/b", root + "/c");

    assertThat(ServerBinaries.findOnPath("etcd", path)).contains(first);
    assertThat(ServerBinaries.findOnPath("consul", path)).isEmpty();
  }

  private Path executable(String name) throws IOException {
    Path file = root.resolve(name);
    Files.createDirectories(file.getParent());
    assertThat(Files.createFile(file).toFile().setExecutable(true)).isTrue();
    return file;
  }
}
