package dev.incumbent.rules;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.source.util.JavacTask;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import javax.tools.Diagnostic;
import javax.tools.DiagnosticCollector;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The Java examples of 0.13.0 compile, unchanged, against the current code. They are read from the
 * git history, so that no change can adapt them.
 *
 * <p>The examples in {@link #WITHOUT_LIBRARIES} are checked in part, because their frameworks are
 * not on this class path: only an error that names one of our types or packages counts. That misses
 * a call whose receiver or argument has a framework's type. Tests that use our unpublished helpers
 * are left out.
 */
@Tag("ci")
class ReleasedExamplesTest {
  private static final String RELEASE = "10b03c98";

  private static final Pattern WITHOUT_LIBRARIES =
      Pattern.compile(
          "examples/(debezium|external-fence|micronaut|quarkus|spring-(batch|kubernetes|lock))/.*");

  private static final Pattern OUR_NAME = Pattern.compile("dev\\.incumbent\\b(?!\\.examples)");

  private static final Pattern UNPUBLISHED_HELPER =
      Pattern.compile("import (static )?dev\\.incumbent\\.(testing|certs)\\.");

  @Test
  void compileAgainstTheCurrentCode() throws Exception {
    List<Source> examples = examples();

    assertThat(examples).hasSizeGreaterThan(80);
    assertThat(errors(examples))
        .as("Programs that follow the docs of 0.13.0 must keep working. Restore what these use")
        .isEmpty();
  }

  @Test
  void detectsMissingApiWithAndWithoutTheExamplesLibraries() throws Exception {
    String code =
        """
        package dev.incumbent.examples;
        %s
        class %s {
          dev.incumbent.RemovedType type;
          void run(dev.incumbent.Incumbent incumbent) {
            incumbent.removedMethod();
            incumbent.close(1);
          }
        }
        """;
    List<Source> seeds =
        List.of(
            new Source("examples/src/A.java", code.formatted("import absent.One;", "A")),
            new Source("examples/quarkus/B.java", code.formatted("import absent.Two;", "B")));

    assertThat(errors(seeds))
        .map(it -> it.substring(it.indexOf(".java") - 1, it.indexOf(": ")))
        .containsExactlyInAnyOrder(
            "A.java:2", "A.java:4", "A.java:6", "A.java:7", "B.java:4", "B.java:6", "B.java:7");
  }

  private static List<Source> examples() throws Exception {
    Process git =
        new ProcessBuilder("git", "archive", "--format=zip", RELEASE, "examples/*.java")
            .directory(ProjectFiles.ROOT.toFile())
            .start();
    List<Source> sources = new ArrayList<>();
    try (ZipInputStream zip = new ZipInputStream(git.getInputStream())) {
      for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
        String code = new String(zip.readAllBytes(), UTF_8);
        if (!entry.isDirectory() && !UNPUBLISHED_HELPER.matcher(code).find()) {
          sources.add(new Source(entry.getName(), code));
        }
      }
      var _ = git.getInputStream().readAllBytes();
    }
    String error = new String(git.getErrorStream().readAllBytes(), UTF_8).strip();
    assertThat(git.waitFor())
        .as("Cannot read commit %s (%s). Use a clone with the full history", RELEASE, error)
        .isZero();
    return sources;
  }

  private static List<String> errors(List<Source> sources) throws IOException {
    DiagnosticCollector<JavaFileObject> diagnostics = new DiagnosticCollector<>();
    // By default, a missing import would stop the compiler before it checks any method.
    List<String> options =
        List.of("-proc:none", "--should-stop=ifError=FLOW", "-Xmaxerrs", "100000");
    var compiler = ToolProvider.getSystemJavaCompiler();
    try (var files = compiler.getStandardFileManager(null, Locale.ROOT, UTF_8)) {
      var task = (JavacTask) compiler.getTask(null, files, diagnostics, options, null, sources);
      var _ = task.analyze();
    }
    List<String> errors = new ArrayList<>();
    for (Diagnostic<? extends JavaFileObject> it : diagnostics.getDiagnostics()) {
      String file = it.getSource() == null ? "" : it.getSource().getName();
      String message = it.getMessage(Locale.ROOT);
      if (it.getKind() == Diagnostic.Kind.ERROR
          && (!WITHOUT_LIBRARIES.matcher(file).matches() || OUR_NAME.matcher(message).find())) {
        errors.add(file + ":" + it.getLineNumber() + ": " + message);
      }
    }
    return errors;
  }

  private static final class Source extends SimpleJavaFileObject {
    private final String code;

    Source(String path, String code) {
      super(URI.create(path), Kind.SOURCE);
      this.code = code;
    }

    @Override
    public CharSequence getCharContent(boolean ignoreEncodingErrors) {
      return code;
    }
  }
}
