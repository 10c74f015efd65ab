package dev.incumbent.gameday.report;

/** Escapes text for HTML, XML and SVG. */
final class Markup {
  private Markup() {}

  /** Escapes element or attribute text. Characters that XML forbids become question marks. */
  static String escape(String text) {
    StringBuilder escaped = new StringBuilder();
    text.codePoints()
        .forEach(c -> {
          switch (c) {
            case '&' -> escaped.append("&amp;");
            case '<' -> escaped.append("&lt;");
            case '>' -> escaped.append("&gt;");
            case '"' -> escaped.append("&quot;");
            default -> escaped.appendCodePoint(isXml(c) ? c : '?');
          }
        });
    return escaped.toString();
  }

  private static boolean isXml(int c) {
    boolean surrogate = c >= 0xD800 && c <= 0xDFFF;
    return (c == '\n' || !Character.isISOControl(c)) && !surrogate && c != 0xFFFE && c != 0xFFFF;
  }
}
