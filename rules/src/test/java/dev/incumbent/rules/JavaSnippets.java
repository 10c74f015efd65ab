package dev.incumbent.rules;

import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.tools.Diagnostic;
import javax.tools.DiagnosticCollector;
import javax.tools.JavaCompiler;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/**
 * Compiles the {@code java} blocks of pages against the project's classes.
 *
 * <p>A block is a whole file, or holds members or statements after optional imports. Those inherit
 * from the template {@code manual/snippet.txt}, which has the usual variables. A page declares
 * further members in comments of the form {@code <!-- given: MEMBERS -->}; each applies to the
 * blocks below it.
 *
 * <p>Blocks also get the template's imports, except the first block of a guide, which readers copy
 * into an empty file.
 */
final class JavaSnippets {
  private static final String TEMPLATE =
      ProjectFiles.read("rules/src/test/resources/manual/snippet.txt");
  private static final Pattern BLOCK = Pattern.compile("(?ms)^ *```java\n(.*?)^ *```$");
  private static final Pattern GIVEN = Pattern.compile("(?s)<!-- given:(.*?)-->");
  private static final Pattern IMPORT = Pattern.compile("(?m)^import .*;$");
  private static final Pattern GUIDE =
      Pattern.compile("README\\.md|docs/(guides|getting-started)/.*");

  /** These frameworks are not on the class path, so their pages declare stand-ins for the types. */
  private static final Pattern FRAMEWORK_IMPORT =
      Pattern.compile("(?m)^import (io\\.quarkus|io\\.micronaut|jakarta)\\..*\\.(\\w+);$");

  private static final Pattern MEMBER =
      Pattern.compile("(?m)^(@|/\\*\\*|(public|private|static|class|record|interface|void) )");

  private JavaSnippets() {}

  /** The compiler's errors, each with the page and the first line of its block. */
  static List<String> faults(Map<String, String> pages, Path classes) throws IOException {
    List<Source> sources = new ArrayList<>();
    pages.forEach((page, text) ->
        BLOCK
            .matcher(text)
            .results()
            .forEach(block -> sources.addAll(sources(page, text, block, sources.size()))));
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    DiagnosticCollector<JavaFileObject> diagnostics = new DiagnosticCollector<>();
    List<String> options = List.of("-proc:none", "-d", classes.toString());
    try (StandardJavaFileManager files =
        compiler.getStandardFileManager(null, Locale.ROOT, StandardCharsets.UTF_8)) {
      boolean _ = compiler.getTask(null, files, diagnostics, options, null, sources).call();
    }
    return diagnostics.getDiagnostics().stream()
        .filter(it -> it.getKind() == Diagnostic.Kind.ERROR)
        .map(it -> it.getSource() + ": " + it.getMessage(Locale.ROOT))
        .toList();
  }

  private static List<Source> sources(String page, String text, MatchResult block, int number) {
    String before = text.substring(0, block.start());
    String origin = page + ":" + (before.lines().count() + 1);
    String code = block.group(1);
    if (code.startsWith("package ")) {
      return List.of(new Source(origin, number, code));
    }
    String given = joined(GIVEN, before, 1);
    String imports = withoutStandIns(joined(IMPORT, code, 0), given);
    String context =
        TEMPLATE
            .replace("$PACKAGE", "snippet" + number)
            .replace("$IMPORTS", imports)
            .replace("$GIVEN", given);
    boolean showsItsImports = GUIDE.matcher(page).matches() && !BLOCK.matcher(before).find();
    String hidden = showsItsImports ? "" : joined(IMPORT, TEMPLATE, 0);
    String body = IMPORT.matcher(code).replaceAll("").stripIndent();
    String members =
        MEMBER.matcher(body).find() ? body : "void run() throws Exception {" + body + "}";
    String snippet =
        "package snippet%d; %s %s class Snippet extends Given { %s }"
            .formatted(number, hidden, imports, members);
    return List.of(new Source(origin, number, context), new Source(origin, number + 1, snippet));
  }

  /** Drops the import of a stand-in if an example, which has the real framework, has it too. */
  private static String withoutStandIns(String imports, String given) {
    return FRAMEWORK_IMPORT
        .matcher(imports)
        .replaceAll(
            line -> given.contains(" " + line.group(2)) && isInAnExample(line.group()) ? "" : "$0");
  }

  private static boolean isInAnExample(String line) {
    return ProjectFiles.list().stream()
        .filter(file -> file.startsWith("examples/") && file.endsWith(".java"))
        .anyMatch(file -> ProjectFiles.read(file).contains(line));
  }

  private static String joined(Pattern pattern, String text, int group) {
    return pattern
        .matcher(text)
        .results()
        .map(it -> it.group(group))
        .collect(Collectors.joining("\n"));
  }

  private static final class Source extends SimpleJavaFileObject {
    private final String origin;
    private final String code;

    Source(String origin, int number, String code) {
      super(URI.create("snippet:///snippet" + number + "/Snippet.java"), Kind.SOURCE);
      this.origin = origin;
      this.code = code;
    }

    @Override
    public CharSequence getCharContent(boolean ignoreEncodingErrors) {
      return code;
    }

    @Override
    public boolean isNameCompatible(String simpleName, Kind kind) {
      return true;
    }

    @Override
    public String toString() {
      return origin;
    }
  }
}
