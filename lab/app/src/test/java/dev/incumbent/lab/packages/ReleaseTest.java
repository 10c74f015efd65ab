package dev.incumbent.lab.packages;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.xpath.XPathFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Builds a signed release with {@code bin/release}, and uses it as those who download it do. */
@Tag("packages")
@Tag("long")
final class ReleaseTest {
  private static final String URL = "https://example.invalid/?a=$HOME&b='<\"";
  private static final String SCM = "https://example.invalid/sources";
  private static final String NAME = "Zoë \"Q\" O'A <b> & $HOME \\1, Ltd.";

  /** Lists what Maven has stored of this project in the user's local repository. */
  private static final String INSTALLED =
      "find ~/.m2/repository/dev/incumbent -printf '%p %T@\\n' 2>/dev/null | sort";

  private static ReleaseWorkspace workspace;
  private static String version;
  private static String installedBefore;
  private static String output;

  @BeforeAll
  static void release(@TempDir Path directory) throws Exception {
    workspace = new ReleaseWorkspace(directory);
    version = workspace.property("version");
    // Between releases, the lists are behind.
    workspace.run(
        """
        cd checkout
        eval "$(sed -n 's/^#   mvn /mvn -B /p' rules/src/test/resources/api/java.txt)"
        git -c user.name=Test -c user.email=$KEY commit --allow-empty -am 'Record the interfaces'
        """);
    installedBefore = workspace.run(INSTALLED);
    output =
        workspace.run(
            """
            echo untracked >checkout/docs/untracked.md
            cat passphrase | checkout/bin/release --out out --url %s --scm %s --maintainer %s \\
              --maintainer 'Second <b@example.invalid>' --key $KEY --passphrase-file /dev/stdin
            rm checkout/docs/untracked.md
            """
                .formatted(quoted(URL), SCM, quoted(NAME + " <a@example.invalid>")));
  }

  @AfterAll
  static void stop() throws Exception {
    workspace.stopAgent();
  }

  @Test
  void writesNothingElseAndPrintsNoSecret() throws Exception {
    assertThat(output).doesNotContain(ReleaseWorkspace.PASSPHRASE, "no --").endsWith("/out\n");
    assertThat(workspace.run("git -C checkout status --porcelain")).isEmpty();
    assertThat(workspace.run(INSTALLED)).isEqualTo(installedBefore);
    assertThat(workspace.leftovers()).isEmpty();
  }

  @Test
  void theRepositoryHasExactlyTheArtifactsOfTheBom() throws Exception {
    List<String> expected = new ArrayList<>();
    expected.add("incumbent-bom-VERSION.pom");
    expected.add("incumbent-parent-VERSION.pom");
    Pattern.compile("<artifactId>(.*)</artifactId>\\s*<version>\\$")
        .matcher(Files.readString(workspace.file("checkout/recipes/bom/pom.xml")))
        .results()
        .forEach(artifact ->
            List.of(".pom", ".jar", "-sources.jar", "-javadoc.jar")
                .forEach(suffix -> expected.add(artifact.group(1) + "-VERSION" + suffix)));

    assertThat(files("out/maven -name '*.pom' -o -name '*.jar'"))
        .contains("incumbent-spring-boot-starter-VERSION.jar")
        .containsExactlyInAnyOrderElementsOf(expected);
    assertThat(workspace.run("jar -tf out/maven/dev/incumbent/incumbent/*/*-javadoc.jar"))
        .contains("dev/incumbent/Incumbent.html", "guarantees.html")
        .doesNotContain("dev/incumbent/internal/", "dev/incumbent/periodic/");
    assertThat(workspace.run("jar -tf out/maven/dev/incumbent/incumbent/*/*-sources.jar"))
        .contains("dev/incumbent/Incumbent.java");
  }

  @Test
  void theChecksumsAndSignaturesCoverEveryFileAndDetectAChange() throws Exception {
    String verify =
        """
        sha256sum --quiet --strict --check SHA256SUMS
        for file in SHA256SUMS $(cut -c 67- SHA256SUMS | grep -v -e '\\.md5$' -e '\\.sha1$' -e /maven-metadata); do
          gpg --verify $file.asc $file
        done
        """;

    workspace.run("cd out\n" + verify);

    assertThat(workspace.run("cut -c 67- out/SHA256SUMS").lines())
        .containsExactlyInAnyOrderElementsOf(
            workspace
                .run("find out -type f ! -name '*.asc' ! -name SHA256SUMS -printf '%P\\n'")
                .lines()
                .toList());
    String change = "cp -r out changed; cd changed; sed -i 1d SHA256SUMS\n";
    assertThat(workspace.attempt(change + verify).output()).contains("BAD signature");
  }

  @Test
  void theArchivesAndThePackageRun() throws Exception {
    String script =
        """
        mkdir plain runtime
        tar -xzf out/incumbent-[0-9]*.tar.gz --strip-components=1 -C plain
        tar -xzf out/incumbent-runtime-*.tar.gz --strip-components=1 -C runtime
        dpkg-deb --extract out/incumbent_*_all.deb deb
        cmp plain/sbom.cdx.json out/*.cdx.json
        for home in plain runtime deb/usr; do $home/bin/incumbent --version; done
        """;

    assertThat(workspace.run(script).lines().filter(it -> it.contains(version)))
        .hasSize(3)
        .noneMatch(it -> it.contains("dirty"));
    assertThat(workspace.file("runtime/lib/runtime/bin/java")).isExecutable();
    assertThat(workspace.file("plain/sbom.cdx.json"))
        .content()
        .contains("ratis-server")
        .doesNotContain("org.jetbrains");
    assertThat(workspace.file("plain/docs/SUMMARY.md")).exists();
    assertThat(workspace.file("plain/docs/untracked.md")).doesNotExist();
  }

  @Test
  void theSiteHasTheManualItsSearchIndexAndTheJavadoc() throws Exception {
    workspace.run("tar -xzf out/incumbent-site-%s.tar.gz".formatted(version));
    String site = "incumbent-site-" + version;

    assertThat(workspace.file(site + "/index.html")).content().contains("Version " + version);
    assertThat(workspace.file(site + "/docs/spec.html")).content().contains("id=\"S-1\"");
    assertThat(
            workspace.run(
                "grep -oh 'docs/guides/locks.html#[a-z-]*' %s/searchindex*.js".formatted(site)))
        .contains("#wide-groups");
    assertThat(workspace.file(site + "/javadoc/dev/incumbent/Incumbent.html")).isNotEmptyFile();
    assertThat(workspace.file(site + "/election-lab.html")).isNotEmptyFile();
    assertThat(workspace.file(site + "/help.html"))
        .content()
        .contains("incumbent fence move", "--to-election");
  }

  @Test
  void theSiteLinksToTheJavadocAndItsSearchHasTheJavadocsNames() throws Exception {
    workspace.run(
        "mkdir site && tar -xzf out/incumbent-site-*.tar.gz --strip-components=1 -C site");
    String jdbc = "javadoc/dev/incumbent/fence/jdbc/";

    assertThat(workspace.file("site/docs/guides/database-fence.html"))
        .content()
        .contains("href=\"../../" + jdbc + "JdbcFence.html\"")
        .contains("href=\"../../" + jdbc + "FencedDataSource.html#withoutFence%28");
    assertThat(workspace.file("site/" + jdbc + "JdbcFence.html")).isNotEmptyFile();
    assertThat(workspace.file("site/docs/reference/configuration.html"))
        .content()
        .contains("/Jobs.Builder.html\"");
    assertThat(workspace.file("site/docs/internals/tour.html"))
        .content()
        .contains("/FencedDataSource.java.html\"");
    assertThat(workspace.run("grep -oh -e 'javadoc.html#[a-z]*' -e maxTenure site/searchindex*.js"))
        .contains("javadoc.html#campaignconfigbuilder", "maxTenure");
    assertThat(workspace.file("site/javadoc.html"))
        .content()
        .contains("/CampaignConfig.Builder.html#maxTenure%28java.time.Duration%29\"");
  }

  @Test
  void thePomsAndTheDebianPackageNameThePublisher() throws Exception {
    for (String artifact : List.of("incumbent-parent", "incumbent-bom")) {
      Path pom =
          workspace.file(
              "out/maven/dev/incumbent/%1$s/%2$s/%1$s-%2$s.pom".formatted(artifact, version));
      assertThat(xpath(pom, "/project/url")).isEqualTo(URL);
      assertThat(xpath(pom, "/project/scm/url")).isEqualTo(SCM);
      assertThat(xpath(pom, "//developer[1]/name")).isEqualTo(NAME);
      assertThat(xpath(pom, "//developer[2]/email")).isEqualTo("b@example.invalid");
    }
    assertThat(workspace.run("dpkg-deb --field out/*.deb").lines())
        .contains("Homepage: " + URL, "Maintainer: " + NAME + " <a@example.invalid>");
  }

  @Test
  void aPlainApplicationBuildsAgainstTheRepository() throws Exception {
    assertThat(
            application(
                "plain",
                "",
                "compile dependency:copy-dependencies",
                "-cp 'target/classes:target/dependency/*' sample.PlainSample"))
        .contains("rows written: 1", "stale write rejected");
  }

  @ParameterizedTest
  @ValueSource(strings = {"spring-boot-3.version", "spring-boot-4.version"})
  void aSpringApplicationBuildsAgainstTheRepository(String boot) throws Exception {
    assertThat(application("spring", workspace.property(boot), "package", "-jar target/*.jar"))
        .contains("rows written: 1", "stale write rejected");
  }

  @ParameterizedTest
  @ValueSource(strings = {"whl", "tar.gz"})
  void thePythonPackageInstalls(String extension) throws Exception {
    String script =
        """
        cd "$(mktemp -d python.XXXXXX)"
        "$PYTHON" -m venv --system-site-packages --without-pip .
        bin/python3 -m pip install --no-index --no-build-isolation --no-cache-dir ../out/python/*.%s
        bin/python3 -X utf8 -c '
        import email.utils, importlib.metadata, incumbent
        metadata = importlib.metadata.metadata("incumbent")
        print(incumbent.__version__, *metadata.get_all("Project-URL"), sep="\\n")
        print(email.utils.getaddresses([metadata["Maintainer-email"]])[0][0])'
        """;

    assertThat(workspace.run(script.formatted(extension)).lines())
        .endsWith(version, "Homepage, " + URL, "Source, " + SCM, NAME);
  }

  @Test
  void theNpmPackageInstalls() throws Exception {
    String script =
        """
        mkdir node; cd node; echo {} >package.json
        npm install --offline --no-audit --no-update-notifier ../out/node/*.tgz
        node --input-type=module -e 'import { VERSION } from "incumbent"; console.log(VERSION)'
        node -p 'require("incumbent").VERSION'
        node -p 'const it = require("./node_modules/incumbent/package.json");
          [it.homepage, it.repository.url, it.contributors[0].name, "private" in it].join("\\n")'
        """;

    assertThat(workspace.run(script).lines()).endsWith(version, version, URL, SCM, NAME, "false");
    assertThat(workspace.run("tar -xzOf out/node/*.tgz package/package.json"))
        .doesNotContain("\"scripts\"", "devDependencies");
  }

  @Test
  void theGoModuleInstalls() throws Exception {
    String script =
        """
        export GOCACHE="$PWD/go-cache" GOPROXY=off CGO_ENABLED=0
        go=${INCUMBENT_TEST_GO:-go}
        mkdir shop; cd shop
        "$go" mod init shop
        tar -xzf ../out/go/*.tar.gz
        module=incumbent.invalid/incumbent
        "$go" mod edit -require $module@v%1$s -replace $module=./incumbent-go-%1$s
        echo "package main; import \\"$module\\"; func main() { println(incumbent.Version) }" >main.go
        "$go" mod verify
        "$go" run .
        """;

    assertThat(workspace.run(script.formatted(version)).lines()).endsWith(version);
  }

  @Test
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  void aSourceArchiveBuildsWithoutOptionsAndReportsWhatIsMissing() throws Exception {
    String bare = "'source archive'/target/release-" + version;

    assertThat(
            workspace.run(
                """
                mkdir 'source archive'
                git -C checkout archive HEAD | tar -x -C 'source archive'
                'source archive'/bin/release
                """))
        .contains("no --url", "no --scm", "no --maintainer", "no --key");

    assertThat(files(bare + " -type f"))
        .containsExactlyInAnyOrderElementsOf(files("out -type f ! -name '*.asc'"));
    assertThat(workspace.run("cat " + bare + "/maven/dev/incumbent/incumbent-bom/*/*.pom"))
        .doesNotContain("<developers>", "<scm", "\n  <url>");
    assertThat(workspace.run("tar -xzOf " + bare + "/node/*.tgz package/package.json"))
        .contains("\"private\": true");
  }

  /** Builds and runs a copy of an application, with a local repository that lacks this project. */
  private static List<String> application(String name, String boot, String goals, String arguments)
      throws Exception {
    String directory = name + boot + "-application";
    workspace.run("cp -r checkout/.ci/applications/%s %s".formatted(name, directory));
    Path pom = workspace.file(directory + "/pom.xml");
    String text =
        Files.readString(pom)
            .replace("@incumbent.version@", version)
            .replace("@spring-boot.version@", boot)
            .replace(
                "  <build>",
                "<repositories><repository><id>incumbent</id><url>%s</url></repository></repositories><build>"
                    .formatted(workspace.file("out/maven").toUri()));
    for (var it : Pattern.compile("@([\\w.-]+)@").matcher(text).results().toList()) {
      text = text.replace(it.group(), workspace.property(it.group(1)));
    }
    Files.writeString(pom, text);
    String script =
        """
        root=$PWD/checkout program=test failed=2
        . checkout/bin/setup.sh
        need_build_tools
        cd %s
        link_repository "$PWD/repository"
        export MAVEN_OPTS="${MAVEN_OPTS:-} -XX:TieredStopAtLevel=1"
        maven -B --strict-checksums -Dmaven.repo.local="$PWD/repository" %s
        rm -r repository
        echo # Maven's output can end without a line break
        "$java_home/bin/java" -XX:TieredStopAtLevel=1 %s
        """;
    return workspace.run(script.formatted(directory, goals, arguments)).lines().toList();
  }

  private static List<String> files(String findArguments) throws Exception {
    return workspace
        .run("find " + findArguments)
        .lines()
        .map(it -> it.substring(it.lastIndexOf('/') + 1).replace(version, "VERSION"))
        .toList();
  }

  private static String xpath(Path file, String expression) throws Exception {
    return XPathFactory.newInstance()
        .newXPath()
        .evaluate(
            expression,
            DocumentBuilderFactory.newInstance().newDocumentBuilder().parse(file.toFile()));
  }

  private static String quoted(String word) {
    return "'" + word.replace("'", "'\\''") + "'";
  }
}
