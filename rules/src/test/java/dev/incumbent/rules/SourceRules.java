package dev.incumbent.rules;

import com.sun.source.tree.BlockTree;
import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.LiteralTree;
import com.sun.source.tree.MethodInvocationTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.SynchronizedTree;
import com.sun.source.tree.Tree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.SourcePositions;
import com.sun.source.util.TreePath;
import com.sun.source.util.TreePathScanner;
import com.sun.source.util.Trees;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import javax.tools.DiagnosticCollector;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;
import org.jspecify.annotations.Nullable;

/**
 * What only the source shows: how long things are, blocks that lock, and localized formats.
 *
 * <p>The limits catch a file that does two jobs; what is read together may stand together. A type
 * is counted with the types in it, a method from brace to brace, both without their documentation.
 * There is no list of exemptions.
 */
final class SourceRules extends TreePathScanner<@Nullable Void, List<String>> {
  static final int TYPE_LINES = 600;
  static final int METHOD_LINES = 50;

  /** A documentation comment that begins its line, as the format has it. */
  private static final Pattern DOC = Pattern.compile("(?ms)^ */\\*\\*.*?\\*/ *\\n");

  /**
   * What {@link java.util.Formatter} localizes. A space is left out, because prose has "5 % fewer".
   */
  private static final Pattern LOCALIZED =
      Pattern.compile("%(\\d+\\$)?[-+,(#\\d]*(\\.\\d+)?([dfgS]|e\\b|t[A-Z]\\b)");

  private final Trees trees;
  private final CompilationUnitTree unit;
  private final String source;

  private SourceRules(Trees trees, CompilationUnitTree unit) throws IOException {
    this.trees = trees;
    this.unit = unit;
    this.source = unit.getSourceFile().getCharContent(true).toString();
  }

  /** The faults of source files, by name and text, each with its place. */
  static List<String> faults(Map<String, String> sources) {
    List<JavaFileObject> files = new ArrayList<>();
    sources.forEach((name, text) -> files.add(file(name, text)));
    DiagnosticCollector<JavaFileObject> errors = new DiagnosticCollector<>();
    JavacTask task =
        (JavacTask)
            ToolProvider.getSystemJavaCompiler()
                .getTask(null, null, errors, List.of(), null, files);
    List<String> faults = new ArrayList<>();
    try {
      for (CompilationUnitTree unit : task.parse()) {
        new SourceRules(Trees.instance(task), unit).scan(unit, faults);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    errors.getDiagnostics().forEach(error -> faults.add("cannot be read: " + error));
    return faults;
  }

  @Override
  public @Nullable Void visitClass(ClassTree type, List<String> faults) {
    if (getCurrentPath().getParentPath().getLeaf() == unit) {
      check(faults, type, type.getSimpleName() + " lines", lines(type), TYPE_LINES);
    }
    return super.visitClass(type, faults);
  }

  @Override
  public @Nullable Void visitMethod(MethodTree method, List<String> faults) {
    if (method.getBody() != null) {
      check(faults, method, method.getName() + "() lines", lines(method.getBody()), METHOD_LINES);
    }
    return super.visitMethod(method, faults);
  }

  @Override
  public @Nullable Void visitBlock(BlockTree block, List<String> faults) {
    boolean initializer = getCurrentPath().getParentPath().getLeaf() instanceof ClassTree;
    if (initializer) {
      check(faults, block, "initializer lines", lines(block), METHOD_LINES);
    }
    return super.visitBlock(block, faults);
  }

  @Override
  public @Nullable Void visitSynchronized(SynchronizedTree block, List<String> faults) {
    boolean core = fileName().matches("(api|core)/src/main/(?!java/dev/incumbent/threads/).*");
    if (core && DeterminismRules.HOSTS.stream().noneMatch(this::isSourceOf)) {
      faults.add(place(block) + " locks: core decides without doing");
    }
    return super.visitSynchronized(block, faults);
  }

  /** With an Arabic or Persian default locale, {@code %d} prints digits that no server parses. */
  @Override
  public @Nullable Void visitLiteral(LiteralTree literal, List<String> faults) {
    boolean shipped = fileName().matches("(?!lab/|testing/|examples/).*/src/main/.*");
    if (shipped
        && literal.getValue() instanceof String text
        && !text.contains("%Y") // A date format of SQL.
        && LOCALIZED.matcher(text.replace("%%", "")).find()
        && !isBesideRootLocale()) {
      faults.add(place(literal) + " formats by the default locale: use %s, or pass Locale.ROOT");
    }
    return super.visitLiteral(literal, faults);
  }

  private boolean isBesideRootLocale() {
    for (TreePath path = getCurrentPath(); path != null; path = path.getParentPath()) {
      if (path.getLeaf() instanceof MethodInvocationTree call) {
        return call.getArguments().stream().anyMatch(it -> it.toString().equals("Locale.ROOT"));
      }
    }
    return false;
  }

  private boolean isSourceOf(String type) {
    return fileName().endsWith("/" + type.replace('.', '/') + ".java");
  }

  private void check(List<String> faults, Tree tree, String what, long actual, int allowed) {
    if (actual > allowed) {
      faults.add(place(tree) + " " + what + ": " + actual + ", allowed " + allowed);
    }
  }

  private String place(Tree tree) {
    return fileName() + ":" + lineOf(start(tree));
  }

  private String fileName() {
    return unit.getSourceFile().getName().substring(1);
  }

  private long lines(Tree tree) {
    String text = source.substring((int) start(tree), (int) end(tree));
    return DOC.matcher(text).replaceAll("").lines().count();
  }

  private long start(Tree tree) {
    return positions().getStartPosition(unit, tree);
  }

  private long end(Tree tree) {
    return positions().getEndPosition(unit, tree);
  }

  private SourcePositions positions() {
    return trees.getSourcePositions();
  }

  private long lineOf(long position) {
    return unit.getLineMap().getLineNumber(position);
  }

  private static JavaFileObject file(String name, String source) {
    return new SimpleJavaFileObject(URI.create("string:///" + name), JavaFileObject.Kind.SOURCE) {
      @Override
      public CharSequence getCharContent(boolean ignoreEncodingErrors) {
        return source;
      }
    };
  }
}
