package dev.incumbent.rules.launcher;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/** A small checkout with the real launcher, and a Maven and a Java that only record their calls. */
final class Checkout {
  static final Path REAL_ROOT = Path.of(Objects.requireNonNull(System.getProperty("project.root")));
  private static final List<String> MODULES =
      List.of(
          "api",
          "core",
          "client",
          "cluster",
          "coordinators/jdbc",
          "coordinators/etcd",
          "coordinators/zookeeper",
          "coordinators/kubernetes",
          "coordinators/consul",
          "fences/jdbc",
          "recipes/incumbent",
          "recipes/jobs",
          "recipes/shards",
          "recipes/locks",
          "fences/files",
          "coordinators/redis",
          "coordinators/mongodb",
          "coordinators/s3",
          "coordinators/dynamodb",
          "fences/redis",
          "fences/zookeeper",
          "fences/etcd",
          "fences/http",
          "fences/mongodb",
          "fences/s3",
          "fences/kafka",
          "apps/certs",
          "lab/history",
          "lab/simulation",
          "apps/hosts",
          "apps/gameday",
          "apps/output",
          "apps/agent",
          "apps/monitor",
          "lab/harness",
          "lab/servers",
          "lab/faults",
          "lab/app",
          "testing/breaks",
          "lab/peers",
          "apps/cli");

  /** What a build makes. */
  static final String JARS =
      "apps/cli/target/incumbent.jar apps/cli/target/mariadb-java-client.jar"
          + " lab/app/target/incumbent-lab.jar"
          + " testing/breaks/target/incumbent-breaks.jar"
          + " lab/peers/target/incumbent-peers.jar";

  /** What the launcher runs. */
  static final String KEPT_JAR = "target/launcher/incumbent.jar";

  private static final long TIMEOUT_SECONDS = 60;

  /** What a run of the launcher left behind. */
  record Run(int exitCode, String out, String err) {}

  final Path root;
  private final Path machine;
  private List<String> user = List.of();
  final Map<String, String> environment = new HashMap<>();

  /** A checkout in a folder whose name has a blank, without a jar. */
  Checkout(Path folder) throws IOException {
    root = Files.createDirectories(folder.resolve("a checkout"));
    machine = Files.createDirectories(folder.resolve("machine"));
    Files.createDirectories(root.resolve("bin"));
    for (String script :
        List.of(
            "bin/setup.sh", "bin/java.sh", "bin/servers.sh", "bin/changed.sh", "bin/steps.sh")) {
      Files.copy(REAL_ROOT.resolve(script), root.resolve(script));
    }
    for (String script : List.of("incumbent", "verify")) {
      script(root.resolve(script), Files.readString(REAL_ROOT.resolve(script)));
    }
    for (String file : List.of("pom.xml", "LICENSE", ".mvn/jvm.config")) {
      write(file);
    }
    for (String module : MODULES) {
      write(module + "/pom.xml");
      write(module + "/src/main/java/A.java");
    }
    Files.createDirectories(machine.resolve("jdk"));
    Files.writeString(machine.resolve("jdk/release"), "JAVA_VERSION=\"25.0.1\"\n");
    script(machine.resolve("jdk/bin/javac"), "#!/bin/sh\n");
    javaThat("for argument; do printf '[%s]\\n' \"$argument\"; done; exit 7");
    mavenThat("touch " + JARS);
  }

  void javaThat(String work) {
    script(machine.resolve("jdk/bin/java"), "#!/bin/sh\n" + work + "\n");
  }

  /** Makes the next builds do {@code work}, in the checkout's folder. */
  void mavenThat(String work) throws IOException {
    script(
        machine.resolve("path/mvn"),
        "#!/bin/sh\n[ \"$1\" != --version ] || { echo Apache Maven 3.10.3; exit; }\n"
            + "mkdir -p apps/cli/target lab/app/target testing/breaks/target lab/peers/target\n"
            + "echo \"$@\" >> \""
            + machine
            + "/builds\"\n"
            + work
            + "\n");
  }

  void processors(int number) throws IOException {
    script(machine.resolve("path/nproc"), "#!/bin/sh\necho " + number + "\n");
  }

  void removeMaven() throws IOException {
    script(machine.resolve("path/mvn"), "#!/bin/sh\necho Apache Maven 3.9.11\n");
  }

  /** Leaves only a wrapper, which does what Maven did. */
  void replaceMavenWithItsWrapper() throws IOException {
    Files.move(machine.resolve("path/mvn"), root.resolve("mvnw"));
    script(machine.resolve("path/mvn"), "#!/bin/sh\nexit 127\n");
  }

  /** Permits installations, by an apt-get that only gives the JDK its compiler. */
  void offerJdk() throws IOException {
    hideTheMachinesJdks();
    Path compiler = machine.resolve("jdk/bin/javac");
    Files.delete(compiler);
    Path path = machine.resolve("path");
    script(path.resolve("sudo"), "#!/bin/sh\nshift; exec \"$@\"\n");
    script(path.resolve("java"), "#!/bin/sh\n");
    script(path.resolve("apt-cache"), "#!/bin/sh\n");
    script(
        path.resolve("apt-get"),
        "#!/bin/sh\n[ $1 != install ] || cp /bin/true '%s'\n".formatted(compiler));
    environment.put("INCUMBENT_NO_INSTALL", "");
  }

  /** Imitates macOS: no JAVA_HOME, a java that is a shim, no flock, and a strict paste. */
  void becomeMac() throws IOException {
    Path path = machine.resolve("path");
    String tools =
        "sed grep cut sort awk find readlink id mkdir rm tee tail tr date cp mv touch ln sleep perl";
    for (String tool : tools.split(" ")) {
      Files.createSymbolicLink(path.resolve(tool), Path.of("/usr/bin", tool));
    }
    script(path.resolve("uname"), "#!/bin/sh\necho Darwin\n");
    script(path.resolve("java"), "#!/bin/sh\necho '    java.home = " + machine + "/jdk' >&2\n");
    script(
        path.resolve("paste"),
        "#!/bin/sh\nfor last; do :; done; [ \"$last\" = - ] && exec /usr/bin/paste \"$@\"\n");
    hideTheMachinesJdks();
    environment.putAll(Map.of("PATH", path.toString(), "JAVA_HOME", "", "HOME", path.toString()));
  }

  private void hideTheMachinesJdks() throws IOException {
    Path finder = root.resolve("bin/java.sh");
    Files.writeString(
        finder, Files.readString(finder).replaceAll(" /(usr/lib/jvm|opt)/", " /none/"));
  }

  /** Runs the launcher from now on as a user who can read the checkout but not write to it. */
  void becomeServiceUser() throws IOException, InterruptedException {
    chmod("a+rX", root.getParent());
    chmod("a-w", root);
    if (Files.isWritable(root)) {
      user = List.of("setpriv", "--reuid=65534", "--regid=65534", "--clear-groups");
    }
  }

  private static void chmod(String mode, Path tree) throws IOException, InterruptedException {
    if (new ProcessBuilder("chmod", "-R", mode, tree.toString()).start().waitFor() != 0) {
      throw new IOException("cannot change the mode of " + tree);
    }
  }

  /** Lays out a distribution with the real scripts, and returns its {@code bin/incumbent}. */
  Path distribution() throws IOException {
    Path home = root.resolveSibling("a distribution");
    Path start = home.resolve("bin/incumbent");
    script(start, Files.readString(REAL_ROOT.resolve("apps/cli/src/dist/bin/incumbent")));
    script(home.resolve("lib/java.sh"), Files.readString(REAL_ROOT.resolve("bin/java.sh")));
    script(
        home.resolve("lib/archive-classes"),
        Files.readString(REAL_ROOT.resolve("apps/cli/src/dist/archive-classes")));
    Files.createFile(home.resolve("lib/incumbent.jar"));
    return start;
  }

  /** A path of a file of the checkout that is older than any jar built from now on. */
  Path write(String file) throws IOException {
    Path path = root.resolve(file);
    Files.createDirectories(path.getParent());
    Files.writeString(path, file);
    return path;
  }

  /** Moves the last build into the future of every file that there is. */
  void settle() throws IOException {
    FileTime future = FileTime.from(Instant.now().plusSeconds(10));
    Files.setLastModifiedTime(root.resolve("target/launcher/built"), future);
  }

  void touchLater(Path path) throws IOException {
    Files.setLastModifiedTime(path, FileTime.from(Instant.now().plusSeconds(20)));
  }

  /** The arguments of each build so far. */
  List<String> builds() throws IOException {
    Path builds = machine.resolve("builds");
    return Files.exists(builds) ? Files.readAllLines(builds) : List.of();
  }

  Run run(String... arguments) throws IOException, InterruptedException {
    return runAs(root.resolve("incumbent"), arguments);
  }

  Run runAs(Path launcher, String... arguments) throws IOException, InterruptedException {
    return await(start(launcher, arguments));
  }

  /** A launcher that runs, and where its output goes. */
  record Started(Process process, Path out, Path err) {}

  Started start(Path launcher, String... arguments) throws IOException {
    List<String> command = new ArrayList<>(user);
    command.add(launcher.toString());
    command.addAll(List.of(arguments));
    ProcessBuilder builder = new ProcessBuilder(command).directory(machine.toFile());
    Path out = Files.createTempFile(machine, "out", "");
    Path err = Files.createTempFile(machine, "err", "");
    builder.redirectOutput(out.toFile()).redirectError(err.toFile());
    builder.environment().keySet().removeIf(name -> name.startsWith("INCUMBENT_"));
    builder.environment().put("INCUMBENT_NO_INSTALL", "1");
    builder.environment().put("JAVA_HOME", machine.resolve("jdk").toString());
    builder.environment().merge("PATH", machine.resolve("path").toString(), (a, b) -> b + ":" + a);
    builder.environment().putAll(environment);
    return new Started(builder.start(), out, err);
  }

  Run await(Started started) throws IOException, InterruptedException {
    if (!started.process().waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
      started.process().destroyForcibly();
      throw new AssertionError("the launcher took over " + TIMEOUT_SECONDS + " s");
    }
    return new Run(
        started.process().exitValue(),
        Files.readString(started.out()),
        Files.readString(started.err()));
  }

  private static void script(Path file, String text) {
    try {
      Files.createDirectories(file.getParent());
      Files.writeString(file, text);
      Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rwxr-xr-x"));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
