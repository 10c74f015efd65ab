package dev.incumbent.lab.packages;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.testing.Await;
import java.io.IOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/** The manual in the tarball and in the Debian package: its links and its quick start. */
@Tag("packages")
@Isolated("other tests' unpacking can stall the quick start's commits for a whole lease")
final class PackagedManualTest {
  private static final Pattern CODE = Pattern.compile("(?ms)^ *```.*?^ *```$");
  private static final Pattern LINK =
      Pattern.compile(
          "(?m)(?:]\\(|^\\[.+]: | (?:src|href)=\")(?!\\w+:)([^)#\"\\s]*)#?([^)\"\\s]*)");
  private static final Pattern HEADING = Pattern.compile("(?m)^#+ (.*)$");

  @TempDir private Path root;

  @Test
  void theTarballHasNoDeadLink() throws Exception {
    unpack("tar -xzf \"$1\" --strip-components=1 -C \"$0\"", Network.tarball());

    assertThat(root.resolve("README.md")).isRegularFile();
    assertThat(root.resolve("docs/internals/tour.md")).content().contains(".java)");
    assertThat(deadLinks(root)).isEmpty();
  }

  @Test
  void thePackageHasNoDeadLinkWhereItsUnitsNameTheManual() throws Exception {
    unpack("dpkg-deb --extract \"$1\" \"$0\"", Network.debianPackage());

    assertThat(root.resolve("usr/share/doc/incumbent/docs/SUMMARY.md")).isRegularFile();
    assertThat(deadLinks(root)).isEmpty();
  }

  @Test
  void theQuickStartRunsInTheUnpackedTarball() throws Exception {
    unpack("tar -xzf \"$1\" --strip-components=1 -C \"$0\" && sync -f \"$0\"", Network.tarball());
    String command =
        Files.readString(root.resolve("docs/getting-started/quick-start.md"))
            .replace("\\\n", "")
            .lines()
            .filter(line -> line.startsWith("    java ") && line.contains(" -cp lib/"))
            .findFirst()
            .orElseThrow();
    Path log = root.resolve("quick-start.log");

    Process replica =
        new ProcessBuilder("sh", "-c", "exec " + command)
            .directory(root.toFile())
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    try {
      Await.until(() -> !replica.isAlive() || Files.readString(log).contains("paid"));
      assertThat(log).content().contains("paid with token 1").doesNotContain("restricted method");
    } finally {
      replica.destroyForcibly().waitFor();
    }
  }

  @Test
  void reportsEachKindOfDeadLink() throws IOException {
    Files.writeString(
        root.resolve("a.md"),
        """
        # A `title`
        <a id="kept"></a> [good](#kept)
        [good](a.md#a-title) [good](#a-title) [external](https://example.org/gone)
        [file](gone.java) [heading](a.md#gone) [outside](..) <img src="gone.svg">

        [reference]: gone.md
        """);

    assertThat(deadLinks(root))
        .containsExactly(
            "a.md: gone.java#",
            "a.md: a.md#gone",
            "a.md: ..#",
            "a.md: gone.svg#",
            "a.md: gone.md#");
  }

  private void unpack(String command, Path archive) throws Exception {
    Process process =
        new ProcessBuilder("sh", "-c", command, root.toString(), archive.toString())
            .redirectErrorStream(true)
            .start();
    String output = new String(process.getInputStream().readAllBytes());
    assertThat(process.waitFor()).as("%s%n%s", command, output).isZero();
  }

  /** Like a browser, it resolves {@code ..} in the page's address, not behind a symbolic link. */
  private static List<String> deadLinks(Path root) throws IOException {
    List<String> dead = new ArrayList<>();
    try (Stream<Path> files = Files.walk(root, FileVisitOption.FOLLOW_LINKS)) {
      for (Path page : files.filter(PackagedManualTest::isPage).toList()) {
        for (MatchResult link : LINK.matcher(prose(page)).results().toList()) {
          String path = link.group(1);
          Path target = path.isEmpty() ? page : page.resolveSibling(path).normalize();
          if (!target.startsWith(root) || !exists(target, link.group(2))) {
            dead.add(root.relativize(page) + ": " + path + "#" + link.group(2));
          }
        }
      }
    }
    return dead;
  }

  /** The licence texts of bundled libraries are not part of the manual. */
  private static boolean isPage(Path file) {
    return file.toString().endsWith(".md") && !file.toString().matches(".*/licenses/[^/]+/.+");
  }

  private static boolean exists(Path target, String anchor) throws IOException {
    if (anchor.isEmpty() || !Files.exists(target)) {
      return Files.exists(target);
    }
    if (prose(target).contains("<a id=\"" + anchor + "\"></a>")) {
      return true;
    }
    return HEADING
        .matcher(prose(target))
        .results()
        .map(it -> it.group(1).toLowerCase(Locale.ROOT).replaceAll("[^\\p{L}\\p{N} _-]", ""))
        .anyMatch(it -> it.replace(' ', '-').equals(anchor));
  }

  private static String prose(Path page) throws IOException {
    return CODE.matcher(Files.readString(page)).replaceAll("");
  }
}
