package dev.incumbent.lab.simulation.coverage;

import java.io.StringReader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.TreeSet;
import javax.xml.parsers.DocumentBuilder;
import javax.xml.parsers.DocumentBuilderFactory;
import org.w3c.dom.Document;
import org.w3c.dom.Element;
import org.w3c.dom.Node;
import org.xml.sax.InputSource;

/**
 * Summarizes JaCoCo's XML report: the line and branch coverage of each package that was reached,
 * and the protocol methods that never ran. {@code coverage.sh} runs it as a single source file.
 */
final class CoverageTable {
  /** The packages that contain only protocol code, relative to {@code dev/incumbent}. */
  private static final List<String> PROTOCOL =
      List.of(
          "core/machine",
          "core/machine/persistent",
          "core/node",
          "core/records",
          "core/session",
          "lease");

  /** Lambdas are not listed, since they count as lines of their enclosing method. */
  private static final String LAMBDA = "lambda$";

  private static final String ROOT = "dev/incumbent/";

  private CoverageTable() {}

  public static void main(String[] args) throws Exception {
    DocumentBuilder builder = DocumentBuilderFactory.newInstance().newDocumentBuilder();
    // The report refers to a DTD file that does not exist.
    builder.setEntityResolver((publicId, systemId) -> new InputSource(new StringReader("")));
    Document report = builder.parse(Path.of(args[0]).toFile());
    lines(report).forEach(System.out::println);
  }

  static List<String> lines(Document report) {
    List<String> lines =
        new ArrayList<>(List.of("| package | lines | branches |", "|---|---|---|"));
    List<String> unreached = new ArrayList<>();
    for (Element pkg : children(report.getDocumentElement(), "package")) {
      String name = name(pkg);
      if (covered(pkg, "LINE") > 0) {
        lines.add("| `%s` | %s | %s |".formatted(name, share(pkg, "LINE"), share(pkg, "BRANCH")));
      }
      if (PROTOCOL.contains(name)) {
        children(pkg, "class").forEach(it -> unreached(it, unreached));
      }
    }
    lines.add("");
    lines.add("Methods of the protocol code that no seed reached:");
    lines.addAll(unreached);
    return lines;
  }

  private static void unreached(Element type, List<String> unreached) {
    TreeSet<String> methods = new TreeSet<>();
    for (Element method : children(type, "method")) {
      String name = method.getAttribute("name");
      if (covered(method, "METHOD") == 0 && !name.startsWith(LAMBDA)) {
        methods.add(name.equals("<init>") ? "(made)" : name);
      }
    }
    if (!methods.isEmpty()) {
      unreached.add("  " + name(type) + ": " + String.join(", ", methods));
    }
  }

  private static String name(Element element) {
    String name = element.getAttribute("name");
    return name.startsWith(ROOT) ? name.substring(ROOT.length()) : name;
  }

  private static String share(Element parent, String type) {
    long covered = covered(parent, type);
    long total = covered + count(parent, type, "missed");
    return total == 0
        ? "-"
        : String.format(Locale.ROOT, "%,d of %,d (%d %%)", covered, total, 100 * covered / total);
  }

  private static long covered(Element parent, String type) {
    return count(parent, type, "covered");
  }

  private static long count(Element parent, String type, String attribute) {
    return children(parent, "counter").stream()
        .filter(it -> it.getAttribute("type").equals(type))
        .mapToLong(it -> Long.parseLong(it.getAttribute(attribute)))
        .sum();
  }

  private static List<Element> children(Element parent, String tag) {
    List<Element> children = new ArrayList<>();
    for (Node child = parent.getFirstChild(); child != null; child = child.getNextSibling()) {
      if (child instanceof Element element && element.getTagName().equals(tag)) {
        children.add(element);
      }
    }
    return children;
  }
}
