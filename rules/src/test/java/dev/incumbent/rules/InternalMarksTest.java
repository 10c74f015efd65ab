package dev.incumbent.rules;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import dev.incumbent.Incumbent;
import dev.incumbent.client.store.QueuedStore;
import dev.incumbent.core.access.OperationPermissions;
import dev.incumbent.election.Coordinator;
import java.io.File;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.lang.module.ModuleFinder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The marks keep packages out of the Javadoc, and add no dependency to an application. */
class InternalMarksTest {
  private static final String POM = ProjectFiles.read("pom.xml");

  /** Uses a type of the API, a marked type and a marked package, and reflects as frameworks do. */
  private static final String APPLICATION =
      """
      package app;

      class Main {
        public static void main(String[] args) {
          for (Class<?> type : new Class<?>[] {
              dev.incumbent.Incumbent.class,
              dev.incumbent.client.store.QueuedStore.class,
              dev.incumbent.periodic.JobSchedule.class}) {
            type.getAnnotations();
            type.getDeclaredClasses();
            type.getPackage().getAnnotations();
          }
          boolean found = ClassLoader.getSystemResource("org/jetbrains/annotations/ApiStatus.class") != null;
          System.out.print(found ? "ran with the annotations" : "ran without the annotations");
        }
      }
      """;

  @TempDir Path directory;

  @Test
  void theJavadocLeavesOutExactlyTheMarkedPackages() {
    assertThat(javadocMismatches(POM)).isEmpty();
  }

  @Test
  void detectsAMarkedPackageInTheJavadocAndAnUnmarkedOneThatIsLeftOut() {
    assertThat(javadocMismatches(POM.replace("incumbent.core.codec,", "incumbent.codec,")))
        .containsExactlyInAnyOrder("dev.incumbent.core.codec", "dev.incumbent.codec");
  }

  /**
   * For the plugin, a leading asterisk matches any number of segments, and another one only one.
   */
  private static List<String> javadocMismatches(String pom) {
    Pattern excluded =
        Pattern.compile(
            Stream.of(pom.split("</?excludePackageNames>", -1)[1].split(",", -1))
                .map(it -> it.strip().replace(".", "\\.").replaceFirst("^\\*", ".+"))
                .map(it -> it.replace("*", "[^.]+"))
                .collect(joining("|")));
    return Classes.PROJECT.stream()
        .filter(it ->
            InternalMarks.isInMarkedPackage(it) != excluded.matcher(it.getPackageName()).matches())
        .map(JavaClass::getPackageName)
        .distinct()
        .toList();
  }

  @Test
  void noModulePassesTheAnnotationsOnToApplications() {
    assertThat(passesAnnotationsOn(POM)).isFalse();
    assertThat(ArtifactsTest.publishedModules())
        .noneMatch(module -> passesAnnotationsOn(ProjectFiles.read(module + "/pom.xml")));
    assertThat(passesAnnotationsOn(POM.replace("<scope>provided</scope>", ""))).isTrue();
  }

  private static boolean passesAnnotationsOn(String pom) {
    return Pattern.compile("(?s)<dependency>\\s*<groupId>org\\.jetbrains<.*?</dependency>")
        .matcher(pom)
        .results()
        .anyMatch(it -> !it.group().contains("<scope>provided<"));
  }

  @Test
  void anApplicationNeedsOnlyOurJarsOnTheClassPath() throws Exception {
    String path = path(ourJars());

    compile("--class-path=" + path);
    assertRuns("--class-path=" + path + File.pathSeparator + "classes", "app.Main");
  }

  @Test
  void anApplicationNeedsOnlyOurJarsOnTheModulePath() throws Exception {
    List<Path> jars = ourJars();
    String module =
        ModuleFinder.of(jars.toArray(Path[]::new)).findAll().stream()
            .map(it -> "requires " + it.descriptor().name() + ";")
            .collect(joining(" ", "@SuppressWarnings(\"requires-automatic\") module app {", "}"));

    compile("--module-path=" + path(jars), write("module-info.java", module));
    assertRuns(
        "--module-path=" + path(jars) + File.pathSeparator + "classes", "--module=app/app.Main");
  }

  private List<Path> ourJars() throws Exception {
    List<Path> jars = new ArrayList<>();
    for (Class<?> type :
        List.of(
            Coordinator.class, OperationPermissions.class, QueuedStore.class, Incumbent.class)) {
      Path location = Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
      if (Files.isDirectory(location)) {
        Path jar = directory.resolve(type.getSimpleName() + ".jar");
        runTool("jar", List.of("c0f", jar.toString(), "-C", location.toString(), "."));
        jars.add(jar);
      } else {
        jars.add(location);
      }
    }
    return jars;
  }

  private static String path(List<Path> jars) {
    return jars.stream().map(Path::toString).collect(joining(File.pathSeparator));
  }

  private String write(String name, String text) throws Exception {
    return Files.writeString(directory.resolve(name), text).toString();
  }

  private void compile(String... arguments) throws Exception {
    String classes = Files.createDirectory(directory.resolve("classes")).toString();
    // Without a class path of its own, the compiler would use this test's.
    List<String> call =
        new ArrayList<>(List.of("-Xlint:all", "-Werror", "-d", classes, "--class-path=" + classes));
    call.addAll(List.of(arguments));
    call.add(write("Main.java", APPLICATION));
    runTool("javac", call);
  }

  private static void runTool(String name, List<String> arguments) {
    StringWriter output = new StringWriter();
    PrintWriter writer = new PrintWriter(output);
    int status =
        ToolProvider.findFirst(name)
            .orElseThrow()
            .run(writer, writer, arguments.toArray(String[]::new));
    assertThat(status).as("%s", output).isZero();
  }

  private void assertRuns(String path, String main) throws Exception {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    Process process =
        new ProcessBuilder(java, path, main)
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .start();
    assertThat(new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
        .endsWith("ran without the annotations");
    assertThat(process.waitFor()).isZero();
  }
}
