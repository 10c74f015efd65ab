package dev.incumbent.lab.faults;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Builds commands that start a JVM with this process's Java installation and class path. */
record JavaCommand(String classPath) {
  /** The property in which the launcher passes its JVM option for the class data archive. */
  private static final String ARCHIVE_PROPERTY = "incumbent.archive";

  static JavaCommand ofThisProcess() {
    return new JavaCommand(System.getProperty("java.class.path"));
  }

  /** Returns a copy with an entry prepended to the class path. */
  JavaCommand classPathFirst(Path entry) {
    return new JavaCommand(entry + System.getProperty("path.separator") + classPath);
  }

  List<String> command(List<String> arguments) {
    List<String> command =
        new ArrayList<>(
            List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+IgnoreUnrecognizedVMOptions",
                "--sun-misc-unsafe-memory-access=allow",
                "--enable-native-access=ALL-UNNAMED",
                "-XX:+UseSerialGC",
                "-Xmx256m",
                "-XX:TieredStopAtLevel=1",
                "-Xlog:disable",
                "-Xlog:all=error:stderr",
                System.getProperty(ARCHIVE_PROPERTY, "-Xshare:auto"),
                "-cp",
                classPath));
    command.addAll(arguments);
    return command;
  }
}
