package dev.incumbent.gameday.report;

import java.util.Locale;

/**
 * Collects SVG shapes in drawing order. Their CSS classes define their appearance.
 *
 * <p>Not thread-safe.
 */
final class Svg {
  private final StringBuilder shapes = new StringBuilder();

  /** Appends markup without escaping it. */
  Svg append(String markup) {
    shapes.append(markup);
    return this;
  }

  /**
   * Adds a rectangle with rounded corners.
   *
   * @param title the tooltip; may be empty
   */
  void rect(String css, double x, double y, double width, double height, String title) {
    append(
        String.format(
            Locale.ROOT,
            "<rect class=\"%s\" x=\"%.1f\" y=\"%.1f\" width=\"%.1f\" height=\"%.1f\" rx=\"3\">%s</rect>%n",
            css,
            x,
            y,
            width,
            height,
            title(title)));
  }

  void line(String css, double x1, double y1, double x2, double y2) {
    append(
        String.format(
            Locale.ROOT,
            "<line class=\"%s\" x1=\"%.1f\" y1=\"%.1f\" x2=\"%.1f\" y2=\"%.1f\"/>%n",
            css,
            x1,
            y1,
            x2,
            y2));
  }

  /** Adds a path; {@code title} is as for {@link #rect}. */
  void path(String css, String d, String title) {
    shapes.append("<path class=\"" + css + "\" d=\"" + d + "\">" + title(title) + "</path>\n");
  }

  void text(String css, double x, double y, String text) {
    append(
        String.format(
            Locale.ROOT,
            "<text class=\"%s\" x=\"%.1f\" y=\"%.1f\">%s</text>%n",
            css,
            x,
            y,
            Markup.escape(text)));
  }

  private static String title(String text) {
    return text.isEmpty() ? "" : "<title>" + Markup.escape(text) + "</title>";
  }

  /** Returns the shapes without an enclosing element. */
  @Override
  public String toString() {
    return shapes.toString();
  }
}
