package dev.incumbent.lab.packages;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.lab.packages.ReleaseWorkspace.Result;
import dev.incumbent.testing.Await;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * When {@code bin/release} fails, it gives the reason, prints no secret and leaves no directory.
 */
@Tag("packages")
final class ReleaseFailureTest {
  private static final String RELEASE = "checkout/bin/release --out out ";

  private static ReleaseWorkspace workspace;

  @BeforeAll
  static void create(@TempDir Path directory) throws Exception {
    workspace = new ReleaseWorkspace(directory);
    workspace.run("git -C checkout tag original; echo planted-wrong >wrong");
  }

  @AfterAll
  static void stop() throws Exception {
    workspace.stopAgent();
  }

  @AfterEach
  void leavesNothing() throws Exception {
    workspace.run("git -C checkout reset --hard original");
    assertThat(workspace.file("out")).doesNotExist();
    assertThat(workspace.leftovers()).isEmpty();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          --passphrase=planted                       | there is no option --passphrase.
          planted                                    | belongs to no option
          --url                                      | --url has no value
          --key --url=https://example.invalid        | --key has no value
          --url example.invalid                      | the value of --url is not valid
          --scm https://me:planted@example.invalid   | the value of --scm is not valid
          --url 'https://example.invalid/${env.KEY}' | Maven would expand
          --maintainer 'No Address'                  | Give 'NAME <EMAIL>'
          --maintainer "$(printf 'A\\nB <a@b.c>')"   | contains a line break
          --out missing/out                          | is not a writable directory
          --key planted                              | gpg cannot sign
          --key $KEY --passphrase-file wrong         | rejects the key's passphrase
          --key $KEY --passphrase-file planted       | cannot be read
          --passphrase-file passphrase               | no effect without --key
          """)
  void rejectsBadInputBeforeBuilding(String arguments, String reason) throws Exception {
    assertThat(failure(RELEASE + arguments)).contains(reason).hasLineCount(1);
  }

  @Test
  void keepsAnExistingDirectory() throws Exception {
    assertThat(failure("mkdir mine; touch mine/file; " + RELEASE + "--out mine"))
        .contains("mine already exists");
    assertThat(workspace.file("mine/file")).exists();
  }

  @Test
  void rejectsUncommittedChanges() throws Exception {
    assertThat(failure("echo >>checkout/README.md; " + RELEASE)).contains("uncommitted changes");
  }

  @Test
  void rejectsAClientWithAnotherVersion() throws Exception {
    commit("sed -i '/^const Version/s/\"$/1\"/' languages/go/incumbent.go");

    assertThat(failure(RELEASE)).contains("incumbent.go does not have the version of pom.xml");
  }

  @Test
  void rejectsAMissingMdBookBeforeBuilding() throws Exception {
    String without =
        "rm -rf checkout/target/servers/mdbook; INCUMBENT_MDBOOK= INCUMBENT_NO_INSTALL=1 ";

    assertThat(failure(without + RELEASE)).contains("mdbook is not installed").hasLineCount(1);
  }

  @Test
  @Tag("long")
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  void rejectsAnInterfaceThatIsNotRecorded() throws Exception {
    commit("sed -i '/ runDetached(/d' rules/src/test/resources/api/java.txt");

    assertThat(failure(RELEASE)).contains("+  static void runDetached(", "lack the lines above");
  }

  @Test
  void keepsOnlyTheLogOfAFailedBuild() throws Exception {
    commit("echo broken >api/src/main/java/Broken.java");

    String output = failure(RELEASE).strip();

    assertThat(Path.of(output.substring(output.lastIndexOf(' ') + 1)))
        .content()
        .contains("Broken.java");
  }

  @Test
  void endsItsBuildWhenItIsTerminated() throws Exception {
    Path log = workspace.file("terminated.log");
    Process release = workspace.start("exec " + RELEASE, log);
    List<ProcessHandle> build;
    try {
      for (String step : List.of("the npm package", "the Go archive", "the recorded interfaces")) {
        Await.until(step, () -> Files.readString(log).contains(step));
      }
      Await.until("Maven runs", () -> release.children().anyMatch(ReleaseFailureTest::isJava));
      build = release.descendants().toList();
    } finally {
      release.destroy();
    }

    assertThat(release.waitFor()).as(Files.readString(log)).isEqualTo(143);
    assertThat(build).isNotEmpty().noneMatch(ReleaseFailureTest::isJava);
  }

  private static boolean isJava(ProcessHandle process) {
    return process.info().command().orElse("").endsWith("/java");
  }

  private static void commit(String change) throws Exception {
    workspace.run(
        "cd checkout; %s; git add .; git -c user.name=Test -c user.email=$KEY commit -m Change"
            .formatted(change));
  }

  private static String failure(String script) throws Exception {
    Result result = workspace.attempt(script);
    assertThat(result.exitCode()).as(result.output()).isEqualTo(2);
    assertThat(result.output()).doesNotContain("planted");
    return result.output();
  }
}
