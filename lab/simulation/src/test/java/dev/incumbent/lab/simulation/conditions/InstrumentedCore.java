package dev.incumbent.lab.simulation.conditions;

import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.IfTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.Tree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.SourcePositions;
import com.sun.source.util.TreeScanner;
import com.sun.source.util.Trees;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;

/**
 * Compiles a copy of the protocol in which each {@code if} statement reports to {@link Hits} that
 * its condition holds. The conditions themselves are unchanged, so the copy behaves the same.
 */
final class InstrumentedCore {
  static final Path CORE = Path.of("..", "..", "core");

  private static final List<String> PACKAGES = List.of("machine", "records", "session");

  private InstrumentedCore() {}

  /**
   * Returns the conditions in the order of their numbers. A name consists of the file, the method
   * and the condition's text, so it does not change when lines move.
   */
  static List<String> compile(Path classes) throws IOException {
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    List<String> conditions = new ArrayList<>();
    try (var files = compiler.getStandardFileManager(null, null, StandardCharsets.UTF_8)) {
      var originals = files.getJavaFileObjectsFromPaths(sources());
      JavacTask parser = (JavacTask) compiler.getTask(null, files, null, null, null, originals);
      SourcePositions positions = Trees.instance(parser).getSourcePositions();
      List<JavaFileObject> copies = new ArrayList<>();
      for (CompilationUnitTree unit : parser.parse()) {
        copies.add(new Rewriter(unit, positions, conditions).rewrite());
      }
      String classPath = System.getProperty("java.class.path");
      List<String> options = List.of("-proc:none", "-cp", classPath, "-d", classes.toString());
      if (!compiler.getTask(null, files, null, options, null, copies).call()) {
        throw new IOException("The instrumented sources do not compile.");
      }
    }
    return conditions;
  }

  private static List<Path> sources() throws IOException {
    List<Path> sources = new ArrayList<>();
    for (String name : PACKAGES) {
      try (Stream<Path> paths =
          Files.walk(CORE.resolve("src/main/java/dev/incumbent/core/" + name))) {
        paths.filter(it -> it.toString().endsWith(".java")).sorted().forEach(sources::add);
      }
    }
    return sources;
  }

  /** Instruments one file, and adds its conditions to the list. */
  private static final class Rewriter extends TreeScanner<@Nullable Void, String> {
    private final CompilationUnitTree unit;
    private final SourcePositions positions;
    private final List<String> conditions;
    private final String source;
    private final String type;

    /** Last position first, so that an insertion does not move the remaining ones. */
    private final TreeMap<Integer, String> insertions = new TreeMap<>(Comparator.reverseOrder());

    Rewriter(CompilationUnitTree unit, SourcePositions positions, List<String> conditions)
        throws IOException {
      this.unit = unit;
      this.positions = positions;
      this.conditions = conditions;
      source = unit.getSourceFile().getCharContent(false).toString();
      type = Path.of(unit.getSourceFile().toUri()).getFileName().toString().replace(".java", "");
    }

    JavaFileObject rewrite() {
      scan(unit, type);
      StringBuilder text = new StringBuilder(source);
      insertions.forEach((at, inserted) -> text.insert(at, inserted));
      return new SimpleJavaFileObject(unit.getSourceFile().toUri(), JavaFileObject.Kind.SOURCE) {
        @Override
        public CharSequence getCharContent(boolean ignoreEncodingErrors) {
          return text;
        }
      };
    }

    @Override
    public @Nullable Void visitMethod(MethodTree method, String place) {
      if (method.getName().toString().startsWith("checkInvariants")) {
        return null; // Production never runs these conditions.
      }
      return super.visitMethod(method, type + "." + method.getName());
    }

    @Override
    public @Nullable Void visitIf(IfTree statement, String place) {
      Tree then = statement.getThenStatement();
      String hit = "{ " + Hits.class.getName() + ".hit(" + conditions.size() + "); ";
      insertions.merge(start(then), hit, String::concat);
      insertions.merge(end(then), "}", String::concat);
      Tree condition = statement.getCondition();
      String text = source.substring(start(condition), end(condition));
      String name =
          place + " " + text.replaceAll("\\s+(?=\\.)|(?<=\\()\\s+", "").replaceAll("\\s+", " ");
      String unique = name;
      for (int i = 2; conditions.contains(unique); i++) {
        unique = name + " #" + i;
      }
      conditions.add(unique);
      return super.visitIf(statement, place);
    }

    private int start(Tree tree) {
      return (int) positions.getStartPosition(unit, tree);
    }

    private int end(Tree tree) {
      return (int) positions.getEndPosition(unit, tree);
    }
  }
}
