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
 * <p>A block is a whole file, or holds members or statements after optional imports. Those are
 * placed in the template {@code manual/snippet.txt}, which has the usual imports and variables. A
 * page declares further members in comments of the form {@code <!-- given: MEMBERS -->}; each
 * applies to the blocks below it.
 */
final class JavaSnippets {
  private static final String TEMPLATE =
      ProjectFiles.read("rules/src/test/resources/manual/snippet.txt");
  private static final Pattern BLOCK = Pattern.compile("(?ms)^ *```java\n(.*?)^ *```$");
  private static final Pattern GIVEN = Pattern.compile("(?s)<!-- given:(.*?)-->");
  private static final Pattern IMPORT = Pattern.compile("(?m)^import .*;$");
  private static final Pattern MEMBER =
      Pattern.compile("(?m)^(@|/\\*\\*|(public|private|static|class|record|interface|void) )");

  private JavaSnippets() {}

  /** The compiler's errors, each with the page and the first line of its block. */
  static List<String> faults(Map<String, String> pages, Path classes) throws IOException {
    List<Source> sources = new ArrayList<>();
    pages.forEach(
        (page, text) ->
            BLOCK
                .matcher(text)
                .results()
                .forEach(block -> sources.add(source(page, text, block, sources.size()))));
    JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
    DiagnosticCollector<JavaFileObject> diagnostics = new DiagnosticCollector<>();
    List<String> options = List.of("-proc:none", "-d", classes.toString());
    try (StandardJavaFileManager files =
        compiler.getStandardFileManager(null, Locale.ROOT, StandardCharsets.UTF_8)) {
      boolean unused = compiler.getTask(null, files, diagnostics, options, null, sources).call();
    }
    return diagnostics.getDiagnostics().stream()
        .filter(it -> it.getKind() == Diagnostic.Kind.ERROR)
        .map(it -> it.getSource() + ": " + it.getMessage(Locale.ROOT))
        .toList();
  }

  private static Source source(String page, String text, MatchResult block, int number) {
    String before = text.substring(0, block.start());
    String origin = page + ":" + (before.lines().count() + 1);
    String code = block.group(1);
    if (code.startsWith("package ")) {
      return new Source(origin, number, code);
    }
    String body = IMPORT.matcher(code).replaceAll("").stripIndent();
    String members =
        MEMBER.matcher(body).find() ? body : "void run() throws Exception {" + body + "}";
    String filled =
        TEMPLATE
            .replace("$PACKAGE", "snippet" + number)
            .replace("$IMPORTS", joined(IMPORT, code, 0))
            .replace("$GIVEN", joined(GIVEN, before, 1))
            .replace("$CODE", members);
    return new Source(origin, number, filled);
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
