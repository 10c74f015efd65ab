package dev.incumbent.lab.languages;

import static dev.incumbent.lab.languages.ClientPrograms.CLIENTS;
import static dev.incumbent.lab.languages.ClientPrograms.copy;

import dev.incumbent.testing.ServerProgram;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/** Builds a library's package, and installs it with database drivers in a user's project. */
enum ClientPackage {
  PYTHON("py"),
  NODE("mts"),
  GO("go");

  final String extension;

  ClientPackage(String extension) {
    this.extension = extension;
  }

  void install(Path project) throws Exception {
    Path library =
        copy(CLIENTS.resolve(name().toLowerCase(Locale.ROOT)), project.resolve("library"));
    switch (this) {
      case PYTHON ->
          shell(
              project,
              ServerProgram.PYTHON.path(),
              """
              "$0" -m venv --system-site-packages --without-pip .venv
              .venv/bin/python3 -m pip wheel --wheel-dir dist ./library
              .venv/bin/python3 -m pip install dist/incumbent-0.14.0-py3-none-any.whl
              rm -r library
              """);
      case NODE -> {
        Files.createSymbolicLink(library.resolve("node_modules"), modules(ServerProgram.ESLINT));
        shell(
            project,
            modules(ServerProgram.JEST),
            """
            (cd library && npm pack)
            echo {} >package.json
            npm install ./library/incumbent-0.14.0.tgz
            ln -s "$0/pg" "$0/mysql2" "$0/@types" "$0/@jest" node_modules
            rm -r library
            """);
      }
      case GO ->
          shell(
              project,
              ServerProgram.GO.path(),
              """
              "$0" mod init shop
              module=incumbent.invalid/incumbent
              "$0" mod edit -require $module@v0.14.0 -replace $module=./library
              "$0" mod verify
              # Programs written for 0.5.0 import "incumbent".
              cp -r library earlier
              "$0" mod edit -require incumbent@v0.5.0 -replace incumbent=./earlier
              for driver in github.com/lib/pq github.com/go-sql-driver/mysql; do
                "$0" mod edit -require $driver@v1.0.0 -replace $driver=/usr/share/gocode/src/$driver
              done
              """);
    }
  }

  /** Compiles a program in the project, and returns the command that runs it from there. */
  List<String> compile(Path project, String source) throws Exception {
    Files.writeString(project.resolve("main." + extension), source);
    return switch (this) {
      case PYTHON -> List.of(".venv/bin/python3", "main.py");
      case NODE -> {
        typeScript(project, "--skipLibCheck --types node --module nodenext main.mts");
        yield List.of(ServerProgram.NODE.path().toString(), "main.mjs");
      }
      case GO -> {
        shell(project, ServerProgram.GO.path(), "\"$0\" build main.go");
        yield List.of("./main");
      }
    };
  }

  static void typeScript(Path project, String arguments) throws Exception {
    Path tsc = ServerProgram.ESLINT.path().resolveSibling("tsc");
    shell(project, tsc, "\"$0\" --strict --target es2025 --lib es2025 " + arguments);
  }

  static Path modules(ServerProgram tool) {
    return tool.path().getParent().getParent();
  }

  /** The script finds the path in {@code $0}. */
  private static void shell(Path project, Path path, String script) throws Exception {
    ClientPrograms.run(project, "sh", "-ec", script, path.toString());
  }
}
