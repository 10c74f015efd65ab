package dev.incumbent.cli.run;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The real start scripts, laid out around a jar that refers to this test's classes. */
final class Launchers {
  static final String JAVA = Path.of(System.getProperty("java.home"), "bin", "java").toString();
  private static final Path ROOT = Path.of("../..");

  /** The ways to start the command line. */
  enum Kind {
    JAR,
    CHECKOUT,
    DISTRIBUTION,
    /** Where /bin/sh is bash, as on Fedora. */
    DISTRIBUTION_ON_BASH,
    /** The package's link in /usr/bin. */
    LINK,
    /** The container file's entry point. */
    IMAGE
  }

  private final Path home;

  Launchers(Path home) throws IOException {
    this.home = home;
    copy("incumbent", "checkout/incumbent");
    copy("bin/setup.sh", "checkout/bin/setup.sh");
    copy("bin/java.sh", "checkout/bin/java.sh");
    for (String name :
        List.of("incumbent.jar", "incumbent-lab.jar", "incumbent-breaks.jar", "built")) {
      jar("checkout/target/launcher/" + name);
    }
    copy("apps/cli/src/dist/bin/incumbent", "dist/bin/incumbent");
    copy("bin/java.sh", "dist/lib/java.sh");
    jar("dist/lib/incumbent.jar");
    Files.createSymbolicLink(home.resolve("incumbent"), Path.of("dist/bin/incumbent"));
  }

  List<String> command(Kind kind) throws IOException {
    return switch (kind) {
      case JAR ->
          List.of(
              JAVA,
              "--sun-misc-unsafe-memory-access=allow",
              "--enable-native-access=ALL-UNNAMED",
              "-XX:TieredStopAtLevel=1",
              "-XX:-MaxFDLimit",
              "-cp",
              home + "/dist/lib/incumbent.jar",
              "dev.incumbent.cli.Main");
      case CHECKOUT -> List.of(home + "/checkout/incumbent");
      case DISTRIBUTION -> List.of(home + "/dist/bin/incumbent");
      case DISTRIBUTION_ON_BASH -> List.of("bash", "--posix", home + "/dist/bin/incumbent");
      case LINK -> List.of(home + "/incumbent");
      case IMAGE ->
          Files.readAllLines(ROOT.resolve("apps/cli/src/dist/Containerfile")).stream()
              .filter(line -> line.startsWith("ENTRYPOINT "))
              .flatMap(line -> Stream.of(line.replaceAll(".*\\[|[\"\\] ]", "").split(",")))
              .map(word -> word.equals("incumbent") ? home + "/incumbent" : word)
              .toList();
    };
  }

  private void copy(String from, String to) throws IOException {
    Files.copy(ROOT.resolve(from), place(to), StandardCopyOption.COPY_ATTRIBUTES);
  }

  private void jar(String to) throws IOException {
    Manifest manifest = new Manifest();
    manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
    manifest
        .getMainAttributes()
        .put(
            Attributes.Name.CLASS_PATH,
            Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .map(entry -> Path.of(entry).toUri().toString())
                .collect(Collectors.joining(" ")));
    new JarOutputStream(Files.newOutputStream(place(to)), manifest).close();
  }

  private Path place(String file) throws IOException {
    Files.createDirectories(home.resolve(file).getParent());
    return home.resolve(file);
  }
}
