package dev.incumbent.lab.languages;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.testing.ServerProgram;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * One application in each language, beside a copy of its client. It prints {@code valid TOKEN CALL
 * RETURN} for each successful check and {@code write TOKEN CALL RETURN EXIT} for each write, in
 * nanoseconds of the machine's monotonic clock. When it must stop, it writes once more, as if it
 * had been paused after its check, and prints {@code stopped TOKEN}.
 */
enum ClientPrograms {
  PYTHON,
  GO,
  NODE;

  static final Path CLIENTS = Path.of("../../languages").toAbsolutePath().normalize();
  static final Path APPS = Path.of("src/test/resources/languages");

  /** Installs the program in that directory, and returns the command that runs it from there. */
  List<String> install(Path directory) throws Exception {
    return install(directory, CLIENTS);
  }

  /** Installs it beside its one-file client from {@code clients}, a copy of {@link #CLIENTS}. */
  List<String> install(Path directory, Path clients) throws Exception {
    Path library = clients.resolve(name().toLowerCase(Locale.ROOT));
    Path source = this == GO ? library.resolve("standalone") : library;
    String extension =
        switch (this) {
          case PYTHON -> ".py";
          case GO -> ".go";
          case NODE -> ".mjs";
        };
    for (Path file :
        List.of(
            APPS.resolve("write.sh"),
            APPS.resolve("app" + extension),
            source.resolve("incumbent" + extension))) {
      Files.copy(file, directory.resolve(file.getFileName()));
    }
    return switch (this) {
      case PYTHON -> List.of(ServerProgram.PYTHON.path().toString(), "app.py");
      case NODE -> List.of(ServerProgram.NODE.path().toString(), "app.mjs");
      case GO -> {
        Path client = directory.resolve("incumbent.go");
        Files.writeString(
            client, Files.readString(client).replace("\npackage incumbent\n", "\npackage main\n"));
        run(
            directory,
            ServerProgram.GO.path().toString(),
            "build",
            "-o",
            "app",
            "app.go",
            "incumbent.go");
        yield List.of("./app");
      }
    };
  }

  /** Copies a directory, without what its tools have generated. */
  static Path copy(Path from, Path to) throws IOException {
    Files.createDirectories(to);
    try (Stream<Path> files = Files.list(from)) {
      for (Path file : files.toList()) {
        String name = file.getFileName().toString();
        if (Files.isRegularFile(file)) {
          Files.copy(file, to.resolve(name));
        } else if (!name.matches("node_modules|build|dist|__pycache__|.*\\..*")) {
          copy(file, to.resolve(name));
        }
      }
    }
    return to;
  }

  /** Selects the suite's tools, and keeps them from downloading anything. */
  static Map<String, String> environment() {
    return Map.of(
        "PATH", ServerProgram.NODE.path().getParent() + ":" + System.getenv("PATH"),
        "GOCACHE", Path.of("target/go-cache").toAbsolutePath().toString(),
        "GOFLAGS", "-trimpath",
        "GOPROXY", "off",
        "CGO_ENABLED", "0",
        "PIP_NO_INDEX", "1",
        "PIP_NO_BUILD_ISOLATION", "0", // pip inverts this one
        "npm_config_offline", "true",
        "npm_config_audit", "false",
        "npm_config_update_notifier", "false");
  }

  /** Runs a command that must succeed, and returns what it printed. */
  static String run(Path directory, String... command) throws Exception {
    ProcessBuilder builder = new ProcessBuilder(command).directory(directory.toFile());
    builder.environment().putAll(environment());
    Path log = Files.createTempFile(directory, "output", ".log");
    Process process = builder.redirectErrorStream(true).redirectOutput(log.toFile()).start();
    if (!process.waitFor(10, TimeUnit.MINUTES)) {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly();
    }
    String output = Files.readString(log);
    assertThat(process.waitFor()).as("%s printed: %s", List.of(command), output).isZero();
    return output;
  }
}
