package dev.incumbent.lab.packages;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Builds a fresh copy of the sources with the options of {@code docs/reference/artifacts.md}, into
 * a Maven repository that has nothing of this project. A build takes minutes, so the options share
 * two. {@code .ci/install-check} builds without any.
 */
@Tag("packages")
@Timeout(1_900)
final class BuildOptionsTest {
  private ReleaseWorkspace workspace;
  private String version;

  @BeforeEach
  void copySources(@TempDir Path directory) throws Exception {
    workspace = new ReleaseWorkspace(directory);
    version = workspace.property("version");
  }

  @AfterEach
  void stop() throws Exception {
    workspace.stopAgent();
    workspace.run("rm -rf repository"); // JUnit would warn of each link.
  }

  @Test
  void coversEveryDocumentedOption() throws Exception {
    String page = Files.readString(workspace.file("checkout/docs/reference/artifacts.md"));

    assertThat(Pattern.compile("(?m)^\\| `(-.*?)` \\|").matcher(page).results())
        .map(it -> it.group(1))
        .containsExactlyInAnyOrder("-Pjar", "-Prelease", "-Dquick", "-T 1C");
  }

  /** {@code bin/bundle-runtime} advises this command. */
  @Test
  void jarAndReleaseBuildEveryModuleWithJavadocAndWithoutTests() throws Exception {
    install("-Pjar,release");

    assertThat(installedApi("-javadoc.jar")).isNotEmptyFile();
    assertThat(workspace.file("checkout/lab/app/target/classes")).isNotEmptyDirectory();
    assertThat(workspace.run("find checkout -path '*/test-classes/*.class'")).isEmpty();
  }

  @Test
  void aQuickReleaseOnAllCoresLeavesOutJavadocTheLabAndTheExamples() throws Exception {
    String output = install("-Prelease -Dquick -T 1C");

    assertThat(output).contains("MultiThreadedBuilder");
    assertThat(installedApi("-javadoc.jar")).doesNotExist();
    assertThat(workspace.run("find checkout/lab checkout/examples -name target").lines())
        .as("only what the libraries' tests need")
        .containsExactly("checkout/lab/servers/target");
    assertThat(workspace.file("checkout/api/target/test-classes")).isNotEmptyDirectory();
  }

  private String install(String options) throws Exception {
    String output =
        workspace.run(
            """
            root=$PWD/checkout program=test failed=2
            . checkout/bin/setup.sh
            need_build_tools
            link_repository "$PWD/repository"
            cd checkout
            maven -B -Dmaven.repo.local="$OLDPWD/repository" install -DskipTests %s
            """
                .formatted(options));

    assertThat(installedApi(".jar")).isNotEmptyFile();
    assertThat(installedApi("-sources.jar")).isNotEmptyFile();
    assertThat(workspace.file("checkout/target/incumbent-" + version + ".tar.gz")).isNotEmptyFile();
    assertThat(workspace.file("checkout/target/incumbent_" + version + "_all.deb"))
        .isNotEmptyFile();
    return output;
  }

  private Path installedApi(String suffix) {
    return workspace.file(
        "repository/dev/incumbent/incumbent-api/%1$s/incumbent-api-%1$s%2$s"
            .formatted(version, suffix));
  }
}
