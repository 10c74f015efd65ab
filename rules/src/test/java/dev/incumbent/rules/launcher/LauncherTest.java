package dev.incumbent.rules.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("cli")
class LauncherTest {
  private static final String CREATES_CACHE =
      """
      for option; do case $option in -XX:AOTCacheOutput=*) : >"${option#*=}" ;; esac; done
      echo "$@"
      """;

  @TempDir private Path folder;
  private Checkout checkout;

  @BeforeEach
  void layOutCheckout() throws IOException {
    checkout = new Checkout(folder);
  }

  @Test
  void buildsAMissingJarThenRunsTheCommandAndPassesItsCodeOn() throws Exception {
    Checkout.Run run = checkout.run("put", "a key", "", "*");
    assertThat(checkout.builds())
        .containsExactly("-B -T 1C -Pjar -pl apps/cli,lab/app,testing/breaks -am package");
    assertThat(run.out()).endsWith("[dev.incumbent.cli.Main]\n[put]\n[a key]\n[]\n[*]\n");
    assertThat(run.err()).startsWith("incumbent: building the runnable jar;");
    assertThat(run.exitCode()).isEqualTo(7);
  }

  @Test
  void showsDownloadsAndModulesWhileMavenRuns() throws Exception {
    Path open = folder.resolve("open");
    checkout.mavenThat(
        "echo '[INFO] Downloaded from central: file:/a/h2-2.pom (1 kB at 2 kB/s)';"
            + "echo '[INFO] Building Incumbent core 0.12.0    [3/17]';"
            + "echo '[INFO] Building jar: core.jar';"
            + untilThereIs(open)
            + " touch "
            + Checkout.JARS);
    Checkout.Started build = checkout.start(checkout.root.resolve("incumbent"), "status");
    await("progress", () -> text(build.err()).contains("incumbent: [3/17] Incumbent core\n"));
    Files.createFile(open);
    assertThat(checkout.await(build).err()).contains(": h2-2.pom\n").doesNotContain("core.jar");
  }

  @Test
  void buildsOnlyTheDemoUntilAnotherCommandNeedsTheRest() throws Exception {
    assertThat(checkout.run("demo").out()).contains("/target/launcher-demo/incumbent.jar]");
    assertThat(checkout.run("demo").err()).isEmpty();
    assertThat(checkout.run("status").out()).contains(Checkout.KEPT_JAR);
    assertThat(checkout.run("demo").out()).contains(Checkout.KEPT_JAR);
    assertThat(checkout.builds())
        .map(build -> build.contains("-Dincumbent.demo"))
        .containsExactly(true, false);
  }

  @Test
  void theDistributionUsesOnlyAnArchiveOfItsJavaVersion() throws Exception {
    Path script = checkout.distribution();
    Path lib = script.getParent().resolveSibling("lib");
    Files.createFile(lib.resolve("classes-25.0.0.jsa"));
    assertThat(checkout.runAs(script, "status").out()).doesNotContain("SharedArchiveFile");
    Path archive = Files.createFile(lib.resolve("classes-25.0.1.jsa"));
    assertThat(checkout.runAs(script, "status").out())
        .contains("[-XX:SharedArchiveFile=" + archive + "]");
  }

  @Test
  void onlyAServerUsesTheServersArchiveAndFallsBackToTheOther() throws Exception {
    Path script = checkout.distribution();
    Path lib = script.getParent().resolveSibling("lib");
    String commands = "=" + Files.createFile(lib.resolve("classes-25.0.1.jsa")) + "]";
    assertThat(checkout.runAs(script, "server").out()).contains(commands);
    String servers = "=" + Files.createFile(lib.resolve("classes-25.0.1-server.jsa")) + "]";
    assertThat(checkout.runAs(script, "--json", "server").out()).contains(servers);
    assertThat(checkout.runAs(script, "run", "server").out()).contains(commands);
  }

  @Test
  void runsAnUpToDateJarSilently() throws Exception {
    checkout.run("status");
    checkout.settle();
    Checkout.Run run = checkout.run("status");
    assertThat(checkout.builds()).hasSize(1);
    assertThat(run.err()).isEmpty();
  }

  @Test
  void buildsAgainWhenASourceIsNewer() throws Exception {
    checkout.run("status");
    checkout.settle();
    checkout.touchLater(checkout.root.resolve("fences/jdbc/src/main/java/A.java"));
    checkout.run("status");
    assertThat(checkout.builds()).hasSize(2);
  }

  @Test
  void buildsAgainWhenASourceWasDeleted() throws Exception {
    checkout.run("status");
    checkout.settle();
    Path sources = checkout.root.resolve("core/src/main/java");
    Files.delete(sources.resolve("A.java"));
    checkout.touchLater(sources);
    checkout.run("status");
    assertThat(checkout.builds()).hasSize(2);
  }

  @Test
  void buildsAgainWhenASourceChangedDuringTheBuild() throws Exception {
    checkout.mavenThat(
        "touch -d '+1 second' core/src/main/java/A.java; touch -d '+2 seconds' " + Checkout.JARS);
    checkout.run("status");
    checkout.run("status");
    assertThat(checkout.builds()).hasSize(2);
  }

  @Test
  void buildsAgainWhatAnInterruptedBuildLeft() throws Exception {
    Path begun = folder.resolve("begun");
    Path open = folder.resolve("open");
    checkout.mavenThat("touch " + Checkout.JARS + " '" + begun + "';" + untilThereIs(open));
    Checkout.Started interrupted = checkout.start(checkout.root.resolve("incumbent"), "status");
    await("the build's begin", () -> Files.exists(begun));
    List<ProcessHandle> build = interrupted.process().descendants().toList();
    interrupted.process().destroyForcibly().waitFor();
    build.forEach(ProcessHandle::destroyForcibly);
    Files.createFile(open);
    checkout.run("status");
    assertThat(checkout.builds()).hasSize(2);
  }

  @Test
  void leavesTheJarOfRunningProgramsAsItWas() throws Exception {
    checkout.mavenThat("for jar in " + Checkout.JARS + "; do echo one >$jar; done");
    checkout.run("status");
    Path jar = checkout.root.resolve(Checkout.KEPT_JAR);
    Path running = Files.createLink(folder.resolve("running"), jar);
    checkout.settle();
    checkout.touchLater(checkout.root.resolve("core/src/main/java/A.java"));
    checkout.mavenThat("for jar in " + Checkout.JARS + "; do echo two >$jar; done");
    checkout.run("status");
    assertThat(jar).hasContent("two");
    assertThat(running).hasContent("one");
  }

  /** Java 25.0.3 would run the cached classes of the old jar. */
  @ParameterizedTest
  @ValueSource(strings = {"incumbent.jar", "incumbent-lab.jar"})
  void ignoresTheAotCacheOnceAJarIsReplacedEvenByAnOlderFile(String name) throws Exception {
    checkout.javaThat(CREATES_CACHE);
    checkout.run("status");
    checkout.settle();
    assertThat(checkout.run("status").out()).contains("-XX:AOTCache=");

    Path older = Files.setLastModifiedTime(checkout.write("older.jar"), FileTime.fromMillis(0));
    Path jar = checkout.root.resolve(Checkout.KEPT_JAR).resolveSibling(name);
    Files.move(older, jar, StandardCopyOption.REPLACE_EXISTING);

    assertThat(checkout.run("status").out()).contains("status").doesNotContain("AOTCache");
  }

  @Test
  void removesTheAotCacheBeforeABuildReplacesTheFirstJar() throws Exception {
    checkout.javaThat(CREATES_CACHE);
    outdateTheJar();
    Path cache = checkout.root.resolve("target/launcher/incumbent.archive");
    assertThat(cache).exists();
    checkout.mavenThat("rm lab/app/target/incumbent-lab.jar");

    assertThat(checkout.run("status").err()).contains("cannot copy");
    assertThat(cache).doesNotExist();
  }

  @Test
  void givesASmallHeapOnlyToTheCommandsForOneElection() throws Exception {
    String small = "[-Xmn4m]";
    assertThat(checkout.run("--json", "show", "orders").out()).contains(small);
    assertThat(checkout.run("run", "orders", "--", "true").out()).contains(small);
    for (String command : List.of("list", "exporter", "backup", "simulate")) {
      assertThat(checkout.run(command).out()).doesNotContain(small);
    }
  }

  @Test
  void leavesTestsAlone() throws Exception {
    checkout.run("status");
    checkout.settle();
    checkout.touchLater(checkout.write("core/src/test/java/ATest.java"));
    checkout.run("status");
    assertThat(checkout.builds()).hasSize(1);
  }

  @Test
  void worksThroughALinkFromAnyDirectory() throws Exception {
    Path link =
        Files.createSymbolicLink(folder.resolve("link"), checkout.root.resolve("incumbent"));
    assertThat(checkout.runAs(link, "status").out())
        .contains("[" + checkout.root + "/" + Checkout.KEPT_JAR + "]");
  }

  @Test
  void showsTheLogOfAFailedBuild() throws Exception {
    checkout.mavenThat("echo the reason; exit 1");
    Checkout.Run run = checkout.run("status");
    assertThat(run.out()).isEmpty();
    assertThat(run.err()).contains("the reason\n", "incumbent: the build failed;");
    assertThat(run.exitCode()).isEqualTo(2);
  }

  @Test
  void failsWithACodeOfItsOwnWhereTheCommandPassesOnAnother() throws Exception {
    checkout.mavenThat("exit 1");
    assertThat(checkout.run("--timeout", "1s", "run", "e", "--", "true").exitCode()).isEqualTo(125);
    assertThat(checkout.run("wait", "--", "run").exitCode()).isEqualTo(2);
  }

  @Test
  void printsWhatToInstall() throws Exception {
    checkout.removeMaven();
    Checkout.Run run = checkout.run("status");
    assertThat(run.err()).contains("Maven 3.10 or later was not found", "on the PATH");
    assertThat(run.exitCode()).isEqualTo(2);
  }

  @Test
  void runsAnOutdatedJarWithOneWarningForAUserWhoCannotWrite() throws Exception {
    outdateTheJar();
    checkout.becomeServiceUser();
    assertRanTheOutdatedJar(checkout.run("run", "e", "--", "true"), "is not writable");
    assertThat(checkout.builds()).hasSize(1);
  }

  @Test
  void runsAnOutdatedJarWithOneWarningWithoutBuildTools() throws Exception {
    outdateTheJar();
    checkout.removeMaven();
    assertRanTheOutdatedJar(checkout.run("status"), "no JDK 25 or Maven 3.10");
  }

  @Test
  void keepsTheJarForAServiceUserWhenTheOwnersBuildFails() throws Exception {
    outdateTheJar();
    checkout.mavenThat("exit 1");
    assertThat(checkout.run("status").exitCode()).isEqualTo(2);
    checkout.becomeServiceUser();
    assertRanTheOutdatedJar(checkout.run("status"), "is not writable");
  }

  @Test
  void refusesAUserWhoCannotWriteIfThereIsNoJar() throws Exception {
    checkout.becomeServiceUser();
    Checkout.Run run = checkout.run("run", "e", "--", "true");
    assertThat(run.err()).startsWith("incumbent: cannot build:").hasLineCount(1);
    assertThat(run.exitCode()).isEqualTo(125);
  }

  @Test
  void theDistributionRunsItsOwnJarThroughALinkAndNeverBuilds() throws Exception {
    Path script = checkout.distribution();
    Path link = Files.createSymbolicLink(folder.resolve("link"), script);
    checkout.becomeServiceUser();
    Checkout.Run run = checkout.runAs(link, "put", "a key", "", "*");
    assertThat(run.out())
        .contains("[--enable-native-access=ALL-UNNAMED]")
        .endsWith(
            "/a distribution/lib/incumbent.jar]\n[dev.incumbent.cli.Main]\n[put]\n[a key]\n[]\n[*]\n");
    assertThat(run.err()).isEmpty();
    assertThat(run.exitCode()).isEqualTo(7);
    assertThat(checkout.builds()).isEmpty();
  }

  @Test
  void aCopyOfTheDistributionsScriptReportsWhatIsMissing() throws Exception {
    Path copy = Files.copy(checkout.distribution(), checkout.root.resolve("bin/copy"));
    Checkout.Run run = checkout.runAs(copy, "run", "e", "--", "true");
    assertThat(run.err()).contains("instead of copying it").hasLineCount(1);
    assertThat(run.exitCode()).isEqualTo(125);
  }

  @Test
  void passesOnVariablesWhoseNamesTheScriptsUse() throws Exception {
    checkout.javaThat("echo \"$program|$root|$home\"");
    for (Path script : List.of(checkout.root.resolve("incumbent"), checkout.distribution())) {
      Checkout.Run run =
          checkout.runAs(
              Path.of("env"), "program=it's $1", "root=a\nb", "home=", script.toString(), "status");
      assertThat(run.out()).isEqualTo("it's $1|a\nb|\n");
    }
  }

  @Test
  void keepsTheJvmInAWorkingDirectoryThatItCannotRead() throws Exception {
    String option = "[-XX:+PerfDisableSharedMem]";
    Path script = checkout.distribution();
    Path closed = Files.createDirectory(folder.resolve("closed"));
    checkout.becomeServiceUser();
    String[] call = {"-C", closed.toString(), script.toString(), "status"};
    assertThat(checkout.runAs(Path.of("env"), call).out()).doesNotContain(option);
    Files.setPosixFilePermissions(closed, PosixFilePermissions.fromString("--x--x--x"));
    assertThat(checkout.runAs(Path.of("env"), call).out()).contains(option);
  }

  private void outdateTheJar() throws Exception {
    checkout.run("status");
    checkout.touchLater(checkout.root.resolve("core/src/main/java/A.java"));
  }

  private void assertRanTheOutdatedJar(Checkout.Run run, String reason) {
    assertThat(run.err()).startsWith("incumbent: warning:").contains(reason).hasLineCount(1);
    assertThat(run.out()).contains("[" + checkout.root + "/" + Checkout.KEPT_JAR + "]");
    assertThat(run.exitCode()).isEqualTo(7);
  }

  @Test
  void usesTheWrapperIfMavenIsMissing() throws Exception {
    checkout.replaceMavenWithItsWrapper();
    assertThat(checkout.run("demo").exitCode()).isEqualTo(7);
    checkout.runAs(checkout.root.resolve("verify"));
    assertThat(checkout.builds()).hasSize(2);
  }

  @Test
  void installsAMissingJdk() throws Exception {
    checkout.offerJdk();

    Checkout.Run run = checkout.run("demo");

    assertThat(run.err()).contains("installing openjdk-25-jdk-headless with apt-get");
    assertThat(run.exitCode()).isEqualTo(7);
  }

  @Test
  void putsTheWrappersMavenOnThePathOfTheBuild() throws Exception {
    checkout.replaceMavenWithItsWrapper();
    Files.writeString(
        checkout.root.resolve("mvnw"),
        "#!/bin/sh\necho Apache Maven 3.10.3; echo Maven home: /downloaded; echo \"=$PATH\"\n");

    assertThat(checkout.runAs(checkout.root.resolve("verify")).out()).contains("=/downloaded/bin:");
  }

  @Test
  void verifyLeavesOutWhatNeedsLinuxOnlyElsewhere() throws Exception {
    Files.writeString(checkout.write("api/src/test/A.java"), "@Tag(\"h2\") @Tag(\"packages\")");
    checkout.mavenThat(
        """
        mkdir -p api/target/surefire-reports; echo '[INFO] BUILD SUCCESS'
        echo '  <testcase name="passes" classname="A" time="0"/>
          <testcase name="isSkipped" classname="A" time="0">
            <skipped/>' >api/target/surefire-reports/TEST-A.xml
        """);
    Path verify = checkout.root.resolve("verify");
    assertThat(checkout.runAs(verify).exitCode()).isOne();

    checkout.becomeMac();
    Checkout.Run fast = checkout.runAs(verify);
    Checkout.Run suites = checkout.runAs(verify, "packages", "h2");

    assertThat(fast.err()).contains("tests that need Linux were left out on Darwin");
    assertThat(suites.err()).endsWith("LEFT OUT, because they need Linux: packages\n");
    assertThat(List.of(fast.exitCode(), suites.exitCode())).containsOnly(0);
    assertThat(checkout.builds()).hasSize(3).last().asString().contains("-pl api ", "only=h2");
  }

  @Test
  void keepsOnlyThePropertiesOfTheApplicationsOptionsExceptForAService() throws Exception {
    Path script = checkout.distribution();
    String all = "-Xmx1g -Da='x -Xms1g' -XX:+UseG1GC \"-Db=it's\" -javaagent:\"a -Db.jar\" -Dc=*";
    checkout.javaThat("echo \"$JAVA_TOOL_OPTIONS|$*\"");
    checkout.environment.put("JAVA_TOOL_OPTIONS", all);
    for (String call : List.of("run server", "check agent", "--timeout server status")) {
      assertThat(checkout.runAs(script, call.split(" ")).out())
          .startsWith("-Da='x -Xms1g' \"-Db=it's\" -Dc=*|")
          .contains("SerialGC");
    }
    for (String call : List.of("-q --timeout 1s server", "agent", "exporter", "ui")) {
      assertThat(checkout.runAs(script, call.split(" ")).out())
          .startsWith(all + "|")
          .doesNotContain("SerialGC");
    }
    checkout.environment.put("INCUMBENT_JAVA_OPTIONS", "-Xmx64m -XX:+UseZGC");
    assertThat(checkout.runAs(script, "run").out())
        .contains(" -Xmx64m -XX:+UseZGC ")
        .doesNotContain("SerialGC");
  }

  @Test
  void usesTmpdirUnlessThePropertyIsSet() throws Exception {
    Path script = checkout.distribution();
    checkout.environment.put("TMPDIR", checkout.root.toString());
    assertThat(checkout.runAs(script, "run").out())
        .contains("[-Djava.io.tmpdir=" + checkout.root + "]");
    checkout.environment.put("JAVA_TOOL_OPTIONS", "-Djava.io.tmpdir=/other");
    assertThat(checkout.runAs(script, "run").out()).doesNotContain("tmpdir");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void buildsOnceForTwoConcurrentCalls(boolean onMac) throws Exception {
    if (onMac) {
      checkout.becomeMac();
    }
    Path open = folder.resolve("open");
    checkout.mavenThat(untilThereIs(open) + " touch " + Checkout.JARS);
    Checkout.Started first = checkout.start(checkout.root.resolve("incumbent"), "status");
    await("the build", () -> text(first.err()).contains("building the runnable jar"));
    Checkout.Started second = checkout.start(checkout.root.resolve("incumbent"), "list");
    await("the wait", () -> text(second.err()).contains("waiting for another build"));
    Files.createFile(open);
    assertThat(checkout.await(first).out()).contains("[status]");
    assertThat(checkout.await(second).out()).contains("[list]");
    assertThat(checkout.builds()).hasSize(1);
  }

  @Test
  void givesOnlyTheServerTheOptimizingCompilerAndLimitsItOnTwoProcessors() throws Exception {
    String quick = "[-XX:TieredStopAtLevel=1]";
    String limited = "[-XX:MaxInlineLevel=4]";
    checkout.processors(3);
    assertThat(checkout.run("server", "--bootstrap").out()).doesNotContain(quick, limited);
    checkout.processors(2);
    assertThat(checkout.run("server", "--bootstrap").out()).contains(limited).doesNotContain(quick);
    for (String command : List.of("status", "run", "agent")) {
      assertThat(checkout.run(command).out()).contains(quick).doesNotContain(limited);
    }
  }

  @Test
  void givesBackupAndRestoreTheHeapOfTheShippedPodsNode() throws Exception {
    String heap = "[-XX:MaxRAMPercentage=60]";
    assertThat(checkout.run("backup", "file").out()).contains(heap);
    assertThat(checkout.run("restore", "file").out()).contains(heap);
    assertThat(checkout.run("run", "backup").out()).doesNotContain(heap);
  }

  @Test
  void leavesTheServerTheCollectorThatTheJvmChooses() throws Exception {
    checkout.processors(2);
    assertThat(checkout.run("server").out()).doesNotContain("SerialGC");
    assertThat(checkout.run("status").out()).contains("[-XX:+UseSerialGC]");
  }

  @Test
  void addsTheBrokenClassesOnlyWhenAskedToBreak() throws Exception {
    String breaks = "/incumbent-breaks.jar";
    assertThat(checkout.run("demo", "--break", "fence").out()).contains(breaks);
    assertThat(checkout.run("demo", "--break=fence").out()).contains(breaks);
    assertThat(checkout.run("demo").out()).doesNotContain(breaks);
    assertThat(checkout.run("run", "e", "--", "demo", "--break").out()).doesNotContain(breaks);
  }

  @Test
  void buildsThePeersClientsOnlyWhenAskedToMeasureAgainstThem() throws Exception {
    String named = "[-Dincumbent.peers=" + checkout.root + "/target/launcher/";
    assertThat(checkout.run("bench", "handover").out()).doesNotContain(named);
    assertThat(checkout.run("bench", "handover", "--against", "etcd").out()).contains(named);
    assertThat(checkout.run("bench", "handover", "--against=etcd").out()).contains(named);
    assertThat(checkout.run("bench", "jobs").out()).contains(named);
    assertThat(checkout.run("bench", "jobs-burst").out()).contains(named);
    assertThat(checkout.run("bench", "queue").out()).contains(named);
    assertThat(checkout.run("jobs", "list").out()).doesNotContain(named);
    assertThat(checkout.run("status").out()).doesNotContain(named);
    assertThat(checkout.builds())
        .containsExactly(
            "-B -T 1C -Pjar -pl apps/cli,lab/app,testing/breaks -am package",
            "-B -T 1C -Pjar -pl apps/cli,lab/app,testing/breaks,lab/peers -am package");
  }

  @Test
  void buildsThePeersClientsAgainWhenTheirSourceIsNewer() throws Exception {
    checkout.run("bench", "handover", "--against", "etcd");
    checkout.settle();
    checkout.touchLater(checkout.root.resolve("lab/peers/src/main/java/A.java"));
    checkout.run("status");
    assertThat(checkout.builds()).hasSize(1);
    checkout.run("bench", "handover", "--against", "etcd");
    assertThat(checkout.builds()).hasSize(2);
  }

  private static String untilThereIs(Path file) {
    return "while [ ! -e '" + file + "' ]; do sleep 0.05; done;";
  }

  private static String text(Path file) {
    try {
      return Files.readString(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void await(String what, BooleanSupplier reached) {
    long deadlineNanos = System.nanoTime() + 30_000_000_000L;
    while (!reached.getAsBoolean()) {
      assertThat(System.nanoTime()).as("waited for %s", what).isLessThan(deadlineNanos);
      Thread.onSpinWait();
    }
  }
}
