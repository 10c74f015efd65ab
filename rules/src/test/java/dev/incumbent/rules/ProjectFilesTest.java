package dev.incumbent.rules;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

class ProjectFilesTest {
  @Test
  void leavesOutSavedOutputAndIgnoredFilesWithoutGit(@TempDir Path root) throws IOException {
    Files.copy(ProjectFiles.ROOT.resolve(".gitignore"), root.resolve(".gitignore"));
    String files =
        "README.md api/A.java api/dist/list.txt build.log output notes.md api/hs_err_pid1.log"
            + " api/api.iml api/target/B.java languages/node/dist/index.js";
    for (String file : files.split(" ", -1)) {
      Files.createDirectories(root.resolve(file).getParent());
      Files.createFile(root.resolve(file));
    }

    assertThat(ProjectFiles.list(root))
        .containsExactly(".gitignore", "README.md", "api/A.java", "api/dist/list.txt");
  }

  @Test
  @Tag("cli")
  @Tag("ci")
  @EnabledIf("isGitCheckout")
  void listsEveryTrackedFile() throws IOException {
    Process git =
        new ProcessBuilder("git", "ls-files", "-z").directory(ProjectFiles.ROOT.toFile()).start();
    String tracked = new String(git.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    Set<String> listed = Set.copyOf(ProjectFiles.list());

    assertThat(tracked.split("\0", -1))
        .contains("pom.xml")
        .filteredOn(file -> !listed.contains(file))
        .as("hidden from the rules by .gitignore or ProjectFiles.ROOT_FILE")
        .noneMatch(file -> Files.isRegularFile(ProjectFiles.ROOT.resolve(file)));
  }

  /** Eclipse compiles a module's sources and tests together, and rejects a repeated type. */
  @Test
  void noTestRepeatsASourceFileOfItsModule() {
    assertThat(repeated(ProjectFiles.list())).isEmpty();
  }

  @Test
  void detectsARepeatedSourceFile() {
    assertThat(
            repeated(
                List.of(
                    "a/src/main/java/A.java", "a/src/test/java/A.java", "b/src/test/java/A.java")))
        .containsExactly("a/src/test/java/A.java");
  }

  private static List<String> repeated(List<String> files) {
    return files.stream()
        .filter(file -> file.contains("/src/test/java/"))
        .filter(file -> files.contains(file.replace("/src/test/", "/src/main/")))
        .toList();
  }

  static boolean isGitCheckout() {
    return Files.exists(ProjectFiles.ROOT.resolve(".git"));
  }
}
