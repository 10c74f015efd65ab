package dev.incumbent.rules;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.jar.JarFile;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the build step that finds the commit for {@code --version}, in a repository of its own. */
@Tag("cli")
class SourceCommitTest {
  private static final String POM =
      """
      <project>
        <modelVersion>4.0.0</modelVersion>
        <groupId>test</groupId><artifactId>test</artifactId><version>1</version>
        <packaging>pom</packaging>
        <properties><maven-antrun-plugin.version>%s</maven-antrun-plugin.version></properties>
        <build><plugins><plugin>%s
          <execution>
            <phase>package</phase><goals><goal>run</goal></goals>
            <configuration><target><echo file="found">[${source.commit}]</echo></target></configuration>
          </execution>
        </executions></plugin></plugins></build>
      </project>
      """;

  @TempDir private Path checkout;
  private String head = "";

  @BeforeEach
  void commit() throws Exception {
    String real = ProjectFiles.read("apps/cli/pom.xml");
    int start = real.indexOf("<artifactId>maven-antrun-plugin");
    String step = real.substring(start, real.indexOf("</executions>", start));
    String version = ProjectFiles.read("pom.xml").split("</?maven-antrun-plugin.version>", 3)[1];
    Files.createDirectories(checkout.resolve("apps/cli"));
    Files.writeString(checkout.resolve("apps/cli/pom.xml"), POM.formatted(version, step));
    for (String file : List.of(".gitattributes", "apps/cli/commit.properties")) {
      // This project may itself come from an archive.
      String text = ProjectFiles.read(file).replaceAll("=[0-9a-f]{40,}", "=\\$Format:%H\\$");
      Files.writeString(checkout.resolve(file), text);
    }
    git("init");
    git("add", ".");
    git("-c", "user.name=test", "-c", "user.email=test@example.org", "commit", "-m", "Test");
    head = git("rev-parse", "HEAD");
  }

  @Test
  void aCheckoutHasItsCommitAndReportsChanges() throws Exception {
    assertThat(found(checkout)).isEqualTo(head);

    Files.writeString(checkout.resolve(".gitattributes"), "");
    assertThat(found(checkout)).isEqualTo(head + "-dirty");
  }

  @Test
  void aSourceArchiveHasTheSameCommit() throws Exception {
    git("archive", "--prefix=unpacked/", "--output=source.tar", "HEAD");
    run(new ProcessBuilder("tar", "-xf", "source.tar"));

    assertThat(found(checkout.resolve("unpacked"))).isEqualTo(head);
  }

  @Test
  void aCopyInsideAnotherRepositoryHasNoCommit() throws Exception {
    git("checkout-index", "--all", "--prefix=copy/");

    assertThat(found(checkout.resolve("copy"))).isEmpty();
  }

  @Test
  void theBuildDoesNotNeedGit() throws Exception {
    Path pom = checkout.resolve("apps/cli/pom.xml");
    Files.writeString(pom, Files.readString(pom).replace("\"git\"", "\"git-is-not-installed\""));

    assertThat(found(checkout)).isEmpty();
  }

  @Test
  void theJarPrintsItsVersionAndThenItsCommit() throws Exception {
    Path jar = ProjectFiles.ROOT.resolve("apps/cli/target/incumbent.jar");
    String commit;
    try (JarFile file = new JarFile(jar.toFile())) {
      commit = file.getManifest().getMainAttributes().getValue("Source-Commit");
    }
    if (Files.exists(ProjectFiles.ROOT.resolve(".git"))) {
      assertThat(commit).matches("[0-9a-f]{40,}(-dirty)?");
    }
    String suffix = commit == null || commit.isEmpty() ? "" : " (commit " + commit + ")";
    Path java = Path.of(System.getProperty("java.home"), "bin", "java");

    assertThat(run(new ProcessBuilder(java.toString(), "-jar", jar.toString(), "--version")))
        .isEqualTo("incumbent " + VersionRulesTest.VERSION + suffix);
  }

  private String found(Path root) throws Exception {
    run(SeededBuild.command("--file", root.resolve("apps/cli/pom.xml").toString(), "package"));
    return Files.readString(root.resolve("apps/cli/found")).replaceAll("[\\[\\]]", "");
  }

  private String git(String... arguments) throws Exception {
    List<String> command = new ArrayList<>(List.of("git", "-c", "commit.gpgSign=false"));
    command.addAll(List.of(arguments));
    return run(new ProcessBuilder(command));
  }

  private String run(ProcessBuilder builder) throws Exception {
    // Under a git hook, these would point at the project's own repository.
    builder.environment().keySet().removeIf(name -> name.startsWith("GIT_"));
    Process process = builder.directory(checkout.toFile()).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(process.waitFor()).as("%s%n%s", builder.command(), output).isZero();
    return output.strip();
  }
}
