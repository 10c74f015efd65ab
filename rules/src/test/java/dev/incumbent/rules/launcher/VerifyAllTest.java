package dev.incumbent.rules.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The steps of {@code ./verify --all}, in a checkout without git unless a test adds it. */
@Tag("cli")
class VerifyAllTest {
  private static final String PASSES =
      """
      mkdir -p api/target/surefire-reports; echo '[INFO] BUILD SUCCESS'
      printf '  <testcase name="%s" classname="A" time="0">\\n' x y z >api/target/surefire-reports/TEST-A.xml
      [ -z "${failures:-}" ] || echo '    <failure message="no"/>' >>api/target/surefire-reports/TEST-A.xml
      """;

  private Checkout checkout;

  @BeforeEach
  void layOutCheckout(@TempDir Path folder) throws IOException {
    checkout = new Checkout(folder);
    Files.writeString(checkout.write("api/src/test/A.java"), "@Tag(\"h2\") @Tag(\"long\")");
    Files.writeString(checkout.write("core/src/test/B.java"), "@Tag(\"sqlite\")");
    Files.writeString(checkout.write("client/src/test/C.java"), "@Tag(\"long\")");
    Files.writeString(checkout.write("bin/servers.sh"), "need_servers() { :; }");
    Files.writeString(checkout.write(".gitignore"), "target/\n*.swp\n/report.html\n");
    checkout.environment.put("CI", "");
    commandLineThat("true");
    checkout.mavenThat(PASSES);
  }

  @Test
  void lintsOnlyOnRequestAndInAll() throws Exception {
    verify("--offline");
    verify("--lint");
    verify("h2", "--lint", "--offline");
    all("fast");

    assertThat(checkout.builds())
        .map(it -> it.contains("-Plint"))
        .containsExactly(false, true, true, true);
    assertThat(checkout.builds()).noneMatch(it -> it.contains("--lint"));
    assertThat(checkout.builds())
        .map(it -> it.contains("-Dfast"))
        .containsExactly(true, false, false, false);
  }

  @Test
  void theFastTestsExcludeOnlyClassesThatAreTaggedAsAWhole() throws Exception {
    Files.writeString(checkout.write("api/src/test/java/a/WholeTest.java"), "@Tag(\"h2\")");
    Files.writeString(checkout.write("api/src/test/java/a/MethodTest.java"), "  @Tag(\"h2\")");
    Files.writeString(checkout.write("api/src/test/java/a/SameNameTest.java"), "@Tag(\"h2\")");
    checkout.write("core/src/test/java/a/SameNameTest.java");
    Path tagged = checkout.root.toRealPath().resolve("target/verify/tagged");

    verify("--offline");

    assertThat(Files.readAllLines(tagged)).containsExactly("**/*$*", "a/WholeTest.java");
    assertThat(checkout.builds().getFirst()).contains("-Dsurefire.excludesFile=" + tagged);
  }

  @Test
  @EnabledOnOs(OS.LINUX)
  void installsTheServersOfANamedBenchmarkAndPrintsItsOutput() throws Exception {
    Files.writeString(checkout.write("core/src/test/D.java"), "@Tag(\"bench\")");
    Files.writeString(checkout.write("bin/servers.sh"), "need_servers() { echo \"needs $1\"; }");

    assertThat(verify("--bench", "-Dtest=D").out()).contains("needs redis", "needs kubernetes");
    assertThat(checkout.builds())
        .singleElement()
        .asString()
        .contains("-pl core ", "only=bench ", "-Dtest=D")
        .contains("failIfNoSpecifiedTests=false", "redirectTestOutputToFile=false");
  }

  @Test
  void printsOnlyTheLogsOfFailedTests() throws Exception {
    checkout.mavenThat(
        """
        mkdir -p api/target/surefire-reports; echo '[INFO] routine'; echo '[ERROR] the cause'
        echo '<testsuite name="A" tests="2" errors="0" skipped="0" failures="1">
          <testcase name="fails" classname="A" time="0">
            <failure message="no"/>
            <system-err><![CDATA[first
        last]]></system-err>
          </testcase>
          <testcase name="passes" classname="A" time="0">
            <system-out><![CDATA[routine]]></system-out>
          </testcase>' >api/target/surefire-reports/TEST-A.xml
        """);

    assertThat(verify("--offline").out())
        .contains("[ERROR] the cause\n", "== log of A.fails\nfirst\nlast\n")
        .doesNotContain("routine");
  }

  /** Surefire writes such a report for a {@code @ParameterizedClass}. */
  @Test
  void countsTheTestsOfAReportWhoseTotalsAreZero() throws Exception {
    checkout.mavenThat(
        PASSES
            + """
            echo '<testsuite name="B" tests="0" errors="0" skipped="0" failures="0">
              <testcase name="passes[1]" classname="B" time="0"/>
              <testcase name="fails[2]" classname="B" time="0">
                <error message="no"/>
              </testcase>
              <testcase name="isSkipped[3]" classname="B" time="0">
                <skipped/>
              </testcase>' >api/target/surefire-reports/TEST-B.xml
            """);

    Checkout.Run run = verify("h2");

    assertThat(run.exitCode()).isOne();
    assertThat(run.out()).contains("h2: 4 passed, 1 failed, 1 skipped");
    assertThat(run.err()).contains("failed: ./api/target/surefire-reports/TEST-B.xml");
  }

  @Test
  void failsIfOnlyMavenReportsAFailedTest() throws Exception {
    checkout.mavenThat(PASSES + "echo '[ERROR] There are test failures.'");

    Checkout.Run run = verify("h2");

    assertThat(run.exitCode()).isOne();
    assertThat(run.err()).contains("a test failed without a report");
  }

  @Test
  void runsEveryStepOnceAndEndsWithTheTable() throws Exception {
    Checkout.Run first = all();
    List<String> builds = checkout.builds();
    Checkout.Run second = all();

    assertThat(List.of(first.exitCode(), second.exitCode())).containsOnly(0);
    assertThat(checkout.builds()).isEqualTo(builds);
    assertThat(first.out()).endsWith(second.out());
    assertThat(second.out()).isEqualTo(verify("--table").out());
    assertThat(second.out()).endsWith("19 of 19 steps have passed on these sources.\n");
    assertThat(row(second, "h2.long"))
        .matches("passed 0:00:\\d\\d - 3 passed, 0 failed, 0 skipped");
    assertThat(builds.get(1)).contains("-pl api ", "only=h2 ", "left.out=long,bench");
    assertThat(builds.get(3)).contains("-pl api ", "only=h2&long ", "left.out=bench");
    assertThat(builds.get(4)).contains("-pl api,client ", "only=long ", "left.out=bench,h2");
    assertThat(builds.get(5)).contains("-Daws.version=");
  }

  @Test
  void aKillLosesOnlyTheCurrentStep() throws Exception {
    Path pid = checkout.root.resolveSibling("pid");
    Path killing = checkout.root.resolveSibling("killing");
    Files.writeString(killing, "echo $$ >'%s'; exec \"$@\"".formatted(pid));
    checkout.mavenThat(
        "case $* in *only=sqlite*) kill -KILL $(cat '%s'); exit; esac\n".formatted(pid) + PASSES);
    String script = checkout.root.resolve("verify").toString();
    Checkout.Run killed =
        checkout.runAs(Path.of("/bin/sh"), killing.toString(), script, "--all", "short");
    checkout.mavenThat(PASSES);

    assertThat(killed.exitCode()).isEqualTo(137);
    assertThat(all("short").exitCode()).isZero();
    assertThat(checkout.builds()).hasSize(3).last().asString().contains("only=sqlite");
  }

  @Test
  void repeatsOnlyAFailedStep() throws Exception {
    checkout.mavenThat("case $* in *only=h2*long\\ *left.out=bench*) failures=1; esac\n" + PASSES);
    Checkout.Run failed = all("h2", "sqlite");
    checkout.mavenThat(PASSES);
    Checkout.Run repeated = all("h2", "sqlite");

    assertThat(failed.exitCode()).isOne();
    assertThat(row(failed, "h2.long")).startsWith("failed").endsWith("1 failed, 0 skipped");
    assertThat(row(failed, "sqlite.short")).startsWith("passed");
    assertThat(row(failed, "fast")).isEqualTo("not run");
    assertThat(repeated.exitCode()).isZero();
    assertThat(checkout.builds()).hasSize(4).last().asString().contains("only=h2&long");
  }

  @Test
  void aChangedSourceInvalidatesAPassAndAnIgnoredFileDoesNot() throws Exception {
    all("fast", "h2.short");
    for (String ignored : List.of("core/target/A.class", "core/.A.swp", "report.html")) {
      checkout.write(ignored);
    }
    all("fast");
    assertThat(checkout.builds()).hasSize(2);

    Files.writeString(checkout.root.resolve("api/pom.xml"), "api/pom.xmL");
    Checkout.Run run = all("fast");

    assertThat(checkout.builds()).hasSize(3);
    assertThat(row(run, "h2.short")).startsWith("not run (passed on other sources: - in 0:00:");
    assertThat(run.out()).endsWith("1 of 19 steps have passed on these sources.\n");
  }

  @Test
  void aChangedPageInvalidatesOnlyTheStepsThatReadPages() throws Exception {
    Files.writeString(checkout.write("core/src/test/D.java"), "@Tag(\"sqlite\") \"guide.md\"");
    all("fast", "short", "long");
    checkout.write("guide.md");
    Checkout.Run table = verify("--table");
    all("fast", "short", "long");

    assertThat(row(table, "fast")).startsWith("not run");
    assertThat(row(table, "sqlite.short")).startsWith("not run");
    assertThat(table.out()).endsWith("\n3 of 19 steps have passed on these sources.\n");
    assertThat(checkout.builds()).hasSize(5 + 2).last().asString().contains("only=sqlite");
  }

  @Test
  void printsTheFiveSlowestTestsWithAllTheirInvocations() throws Exception {
    checkout.mavenThat(
        PASSES
            + """
            printf '  <testcase name="%s" classname="p.A" time="%s"/>\\n' a 1 b 10.5 c 3 \\
              'd(int)[1]' 2.5 'd(int)[2]' 2.5 e 4 f 2 >>api/target/surefire-reports/TEST-A.xml
            """);

    assertThat(verify("--offline").out().replaceAll("\\s+", " "))
        .contains("slowest tests: 10.5 s A.b 5.0 s A.d 4.0 s A.e 3.0 s A.c 2.0 s A.f fast:");
  }

  @Test
  void aStepDuringWhichTheSourcesChangeHasNotPassed() throws Exception {
    checkout.mavenThat("echo >>pom.xml\n" + PASSES);

    assertThat(row(all("fast"), "fast")).matches("partial .* the sources changed while it ran");
  }

  @Test
  void namesTheCommitAndMarksUncommittedChanges() throws Exception {
    checkout.write("README.md");
    String commit = "git add . && git -c user.name=a -c user.email=a@example.org commit -qm a";
    String first = shell("git init -q && " + commit + " && git rev-parse --short=8 HEAD");
    all("fast");
    checkout.write("new");
    Checkout.Run changed = all("demo");
    String second = shell(commit + " && git rev-parse --short=8 HEAD");

    assertThat(row(changed, "fast")).contains("other sources: " + first + " in");
    assertThat(row(changed, "demo")).endsWith(" " + first + "+");
    assertThat(row(verify("--table"), "demo")).startsWith("passed").endsWith(" " + second);
  }

  @Test
  void aRunWithMavenArgumentsIsNoPass() throws Exception {
    assertThat(row(all("fast", "-pl", "api"), "fast")).matches("partial .* with -pl api");

    assertThat(row(verify("--table"), "fast")).isEqualTo("not run");
  }

  @Test
  void whatThisMachineCannotRunIsNoPass() throws Exception {
    commandLineThat("echo 'NO LAB: not root'; exit 2");
    assertThat(row(all("faults"), "faults")).startsWith("left out");
    commandLineThat("[ \"$2\" = --check ] || echo 'SKIPPED clock: no libfaketime'");
    assertThat(row(all("faults"), "faults")).startsWith("partial");
    commandLineThat("printf violated; exit 1");
    assertThat(row(all("faults"), "faults")).startsWith("failed");
  }

  @Test
  void seedsAreFreshOnlyAfterAFullPass() throws Exception {
    checkout.mavenThat("failures=1\n" + PASSES);
    all("seeds.jobs");
    checkout.mavenThat(PASSES);
    checkout.environment.put("INCUMBENT_SEEDS", "10");
    assertThat(row(all("seeds.jobs"), "seeds.jobs")).matches("partial .* 10 seeds from \\d+.*");
    checkout.environment.put("INCUMBENT_SEEDS", "5000");
    assertThat(row(all("seeds.jobs"), "seeds.jobs")).startsWith("passed");
    all("seeds.jobs");

    List<String> starts =
        checkout.builds().stream().map(it -> it.replaceAll(".*from=(\\d+) .*", "$1")).toList();
    assertThat(starts.subList(0, 3)).containsOnly(starts.getFirst()).doesNotContain(starts.get(3));
    assertThat(checkout.builds().get(3)).contains("-pl recipes/jobs ", "-Dseeds.count=5000 ");
  }

  @Test
  void aChangeRunsASuiteOnlyInTheAffectedModulesUnlessTheSuiteIsNamed() throws Exception {
    Files.writeString(checkout.write("pom.xml"), "<module>api</module>\n<module>core</module>\n");
    Files.writeString(checkout.write("api/src/test/java/a/ATest.java"), "@Tag(\"sqlite\")");
    shell(
        "git init -q && git add . && git -c user.name=a -c user.email=a@example.org commit -qm a");
    checkout.write("core/src/test/java/b/BTest.java");
    Path excluded = checkout.root.toRealPath().resolve("target/verify/excluded");

    assertThat(verify("--changed", "HEAD").exitCode()).isZero();
    assertThat(Files.readAllLines(excluded)).containsExactly("**/*$*", "a/ATest.java");
    assertThat(verify("--changed", "HEAD", "sqlite").exitCode()).isZero();
    assertThat(Files.readAllLines(excluded)).containsExactly("**/*$*");

    assertThat(checkout.builds()).hasSize(4);
    assertThat(checkout.builds().get(1))
        .contains("-pl core ", "only=sqlite ", "-Dsurefire.excludesFile=" + excluded);
    assertThat(checkout.builds().get(3)).contains("-pl api,core ");
  }

  @Test
  void rejectsAnUnknownStep() throws Exception {
    Checkout.Run run = all("fast", "sqlite.long");

    assertThat(run.exitCode()).isEqualTo(2);
    assertThat(run.err()).contains("no suite or step 'sqlite.long'");
    assertThat(checkout.builds()).isEmpty();
  }

  private void commandLineThat(String work) throws IOException {
    Files.writeString(checkout.root.resolve("incumbent"), "#!/bin/sh\n" + work + "\n");
  }

  private String shell(String command) throws Exception {
    Checkout.Run run =
        checkout.runAs(Path.of("/bin/sh"), "-c", "cd \"$0\" && " + command, "" + checkout.root);
    assertThat(run.exitCode()).as(run.err()).isZero();
    return run.out().strip();
  }

  private Checkout.Run all(String... arguments) throws Exception {
    return verify(("--all " + String.join(" ", arguments)).strip().split(" ", -1));
  }

  private Checkout.Run verify(String... arguments) throws Exception {
    return checkout.runAs(checkout.root.resolve("verify"), arguments);
  }

  /** The step's row of the table, without its name, and with single spaces. */
  private static String row(Checkout.Run run, String step) {
    return run.out()
        .lines()
        .filter(line -> line.startsWith(step + " "))
        .map(line -> line.substring(step.length()).strip().replaceAll(" +", " "))
        .findFirst()
        .orElseThrow(() -> new AssertionError(run));
  }
}
