package dev.incumbent.lab.languages;

import static dev.incumbent.lab.languages.ClientPrograms.run;
import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.testing.ServerProgram;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each client passes its language's formatter, linter and type checker, and its unit tests. */
@Tag("languages")
class ClientStyleTest {
  private static final Path SOAK_WORKERS = Path.of("../../testing/soak/src/test/resources/workers");

  private Path directory;

  /** The unit tests read a table beside their client's directory. */
  @BeforeEach
  void createDirectory(@TempDir Path parent) throws Exception {
    String table = "stored-errors.txt";
    Files.copy(ClientPrograms.CLIENTS.resolve(table), parent.resolve(table));
    directory = Files.createDirectory(parent.resolve("client"));
  }

  @Test
  void python() throws Exception {
    ClientPrograms.copy(ClientPrograms.CLIENTS.resolve("python"), directory);
    run(directory, ServerProgram.RUFF.path().toString(), "format", "--diff");
    run(directory, ServerProgram.RUFF.path().toString(), "check");
    run(directory, ServerProgram.MYPY.path().toString(), "--strict", "src", "tests", "bundle.py");
    run(directory, ServerProgram.MYPY.path().toString(), "--strict", "incumbent.py");
  }

  @Test
  void pythonUnitTests() throws Exception {
    ClientPrograms.copy(ClientPrograms.CLIENTS.resolve("python"), directory);
    // The working directory selects the generated file or the package.
    String tests = directory.resolve("tests").toString();
    for (Path library : List.of(directory, directory.resolve("src"))) {
      run(library, ServerProgram.PYTHON.path().toString(), "-m", "unittest", "discover", tests);
    }
    String newest = ServerProgram.NEWEST_PYTHON.path().toString();
    run(directory.resolve("src"), newest, "-m", "unittest", "discover", tests);
  }

  /** Django has no type annotations. */
  @Test
  void pythonExamples() throws Exception {
    ClientPrograms.copy(ClientPrograms.CLIENTS.resolve("examples"), directory);
    run(directory, ServerProgram.RUFF.path().toString(), "format", "--diff");
    run(directory, ServerProgram.RUFF.path().toString(), "check");
    run(
        directory,
        "env",
        "MYPYPATH=" + ClientPrograms.CLIENTS.resolve("python"),
        ServerProgram.MYPY.path().toString(),
        "--disallow-untyped-defs",
        "--ignore-missing-imports",
        "--no-namespace-packages",
        "django/shop",
        "django/worker.py",
        "celery/schedule.py",
        "fastapi/app.py");
  }

  @Test
  void go() throws Exception {
    ClientPrograms.copy(ClientPrograms.CLIENTS.resolve("go"), directory);
    Path go = ServerProgram.GO.path();
    assertThat(run(directory, go.resolveSibling("gofmt").toString(), "-d", ".")).isEmpty();
    run(directory, go.toString(), "vet", "./...");
    run(directory, go.toString(), "test");
  }

  @Test
  void node() throws Exception {
    ClientPrograms.copy(ClientPrograms.CLIENTS.resolve("node"), directory);
    // The other tools are installed beside ESLint, in node_modules/.bin.
    Path modules = ServerProgram.ESLINT.path().getParent().getParent();
    Files.createSymbolicLink(directory.resolve("node_modules"), modules);
    run(directory, modules + "/.bin/prettier", "--check", ".");
    run(directory, modules + "/.bin/eslint", "--max-warnings=0");
    run(directory, modules + "/.bin/tsc");
    run(directory, "npm", "test");
  }

  @Test
  void pythonSoakWorker() throws Exception {
    addSoakWorker("python", "worker.py");
    run(directory, ServerProgram.RUFF.path().toString(), "format", "--diff", "worker.py");
    run(directory, ServerProgram.RUFF.path().toString(), "check", "worker.py");
    run(directory, ServerProgram.MYPY.path().toString(), "--strict", "worker.py");
  }

  @Test
  void goSoakWorker() throws Exception {
    addSoakWorker("go", "worker/worker.go");
    Path go = ServerProgram.GO.path();
    assertThat(run(directory, go.resolveSibling("gofmt").toString(), "-d", "worker")).isEmpty();
    run(directory, go.toString(), "vet", "./worker");
  }

  @Test
  void nodeSoakWorker() throws Exception {
    addSoakWorker("node", "worker.mjs");
    Path modules = ServerProgram.ESLINT.path().getParent().getParent();
    Files.createSymbolicLink(directory.resolve("node_modules"), modules);
    Files.writeString(
        directory.resolve("worker.json"),
        "{\"extends\": \"./tsconfig.json\", \"files\": [\"worker.mjs\"]}");
    run(directory, modules + "/.bin/prettier", "--check", "worker.mjs");
    run(directory, modules + "/.bin/eslint", "--max-warnings=0", "worker.mjs");
    run(directory, modules + "/.bin/tsc", "--project", "worker.json");
  }

  /** Copies the worker into a copy of its client, whose settings then apply to it. */
  private void addSoakWorker(String language, String path) throws Exception {
    ClientPrograms.copy(ClientPrograms.CLIENTS.resolve(language), directory);
    Path worker = directory.resolve(path);
    Files.createDirectories(worker.getParent());
    Files.copy(SOAK_WORKERS.resolve(worker.getFileName()), worker);
  }
}
