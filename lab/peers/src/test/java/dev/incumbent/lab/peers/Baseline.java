package dev.incumbent.lab.peers;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The runnable jar of an earlier release, to measure beside this one. */
record Baseline(Path jar) {
  /** The benchmarks' own classes, relative to this module. */
  private static final List<String> LAB_CLASSES =
      List.of("target/test-classes", "target/classes", "../harness/target/classes");

  /** Returns the jar that {@code INCUMBENT_BASELINE_JAR} names, if that is set. */
  static Optional<Baseline> fromEnvironment() {
    Optional<Path> jar = Optional.ofNullable(System.getenv("INCUMBENT_BASELINE_JAR")).map(Path::of);
    if (jar.filter(it -> !Files.isRegularFile(it)).isPresent()) {
      throw new IllegalArgumentException(
          "INCUMBENT_BASELINE_JAR is not a file. Give the absolute path of a runnable jar.");
    }
    return jar.map(Baseline::new);
  }

  /** Returns a copy of a JVM's command that loads Incumbent from the jar. */
  List<String> run(List<String> java) {
    List<String> classes = new ArrayList<>();
    LAB_CLASSES.forEach(it -> classes.add(Path.of(it).toAbsolutePath().toString()));
    classes.add(jar.toString());
    List<String> command = new ArrayList<>(java);
    command.set(command.indexOf("-cp") + 1, String.join(File.pathSeparator, classes));
    return command;
  }
}
