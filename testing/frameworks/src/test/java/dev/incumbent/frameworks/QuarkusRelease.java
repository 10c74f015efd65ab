package dev.incumbent.frameworks;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** The ends of the supported range. The projects are written for the newest. */
enum QuarkusRelease {
  OLDEST("3.27.2", "quarkus-junit5", "QuarkusUnitTest"),
  NEWEST("4.0.2.1", "quarkus-junit", "QuarkusExtensionTest");

  final String version;
  private final String junit;
  private final String extension;

  QuarkusRelease(String version, String junit, String extension) {
    this.version = version;
    this.junit = junit;
    this.extension = extension;
  }

  /** Rewrites a copy of a project, because the two releases' test libraries share no name. */
  void adapt(Path project) throws IOException {
    try (Stream<Path> files = Files.walk(project)) {
      for (Path file : files.filter(it -> it.toString().matches(".*(pom.xml|\\.java)")).toList()) {
        Files.writeString(
            file,
            Files.readString(file)
                .replace("<quarkus.version>" + NEWEST.version, "<quarkus.version>" + version)
                .replace(NEWEST.junit, junit)
                .replaceAll("Quarkus(Unit|Extension)Test", extension));
      }
    }
  }
}
