package dev.incumbent.lab;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.cli.dev.ChildProcesses;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("lab")
class ChildProcessesTest {
  @TempDir Path directory;

  @Test
  void reportsWhyAProcessCannotBeStarted() {
    Path gone = directory.resolve("gone");
    try (ChildProcesses children = new ChildProcesses(gone)) {
      assertThatThrownBy(() -> children.start(List.of("true"), "program", _ -> {}))
          .hasMessage(
              "cannot start true: its directory " + gone + " was deleted while it was in use");
    }
    try (ChildProcesses children = new ChildProcesses(directory)) {
      assertThatThrownBy(() -> children.start(List.of("/none/program"), "program", _ -> {}))
          .hasMessageContaining("cannot start /none/program: ")
          .hasMessageContaining("No such file");
    }
  }
}
