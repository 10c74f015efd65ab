package dev.incumbent.lab.report;

import static dev.incumbent.lab.simulation.election.ElectionTrace.END_MILLIS;

import dev.incumbent.lab.simulation.election.Findings.Period;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;

/**
 * The SVG shapes of a timeline, and the marks that its legend must explain.
 *
 * <p>Horizontal positions are percentages, so that a narrow screen shortens the time axis without
 * shrinking the text.
 */
final class TimelineCanvas {
  static final double LEFT_PERCENT = 11;
  static final int LANE = 46;
  static final int BAR_TOP = 7;
  static final int BAR_HEIGHT = 18;
  static final int MIDDLE = BAR_TOP + BAR_HEIGHT / 2;

  private static final double WIDTH_PERCENT = 88;

  /** The time that one character of a label covers on a wide screen, and on a phone. */
  private static final long WIDE_CHAR_MILLIS = 600;

  private static final long NARROW_CHAR_MILLIS = 1_200;

  /** An entry of the legend. Its name is its CSS class. */
  enum Mark {
    LEADS("leads"),
    CANDIDATE("candidate"),
    VOTE("vote, joined to its candidate"),
    DENIED("its messages were rejected"),
    STOPPED("paused or dead"),
    CUT("cut off"),
    SLOW("slow clock"),
    OVERLAP("two leaders"),
    GAP("no leader"),
    CLAIM("claim"),
    WRITE("write"),
    REJECTED("rejected by the fence"),
    STALE("stale write landed");

    final String label;

    Mark(String label) {
      this.label = label;
    }

    String css() {
      return name().toLowerCase(Locale.ROOT);
    }

    /** Its symbol, in a box of 12 pixels. */
    String swatch(int x, int y) {
      return switch (this) {
        case VOTE -> format("<circle class=\"vote\" cx=\"%d\" cy=\"%d\" r=\"4\"/>", x + 6, y + 6);
        case DENIED -> format("<text class=\"denied\" x=\"%d\" y=\"%d\">×</text>", x + 6, y + 10);
        default ->
            format(
                "<rect class=\"%s\" x=\"%d\" y=\"%d\" width=\"12\" height=\"12\"/>", css(), x, y);
      };
    }
  }

  private final StringBuilder shapes = new StringBuilder();
  private final Set<Mark> used = EnumSet.noneOf(Mark.class);

  String shapes() {
    return shapes.toString();
  }

  Set<Mark> used() {
    return used;
  }

  void use(Mark mark) {
    used.add(mark);
  }

  void bar(Mark mark, Period period, int y, int height) {
    use(mark);
    // Even a few milliseconds stay visible.
    String width = width(Math.max(period.toMillis() - period.fromMillis(), 80));
    draw(
        "<rect class=\"%s\" x=\"%s\" y=\"%d\" width=\"%s\" height=\"%d\"/>",
        mark.css(), x(period.fromMillis()), y, width, height);
  }

  /** Labels a period of a lane. Where "term 2" does not fit, it becomes "2", or is left out. */
  void label(String css, Period period, int lane, String text) {
    long millis = period.toMillis() - period.fromMillis();
    String wide = fit(text, millis / WIDE_CHAR_MILLIS);
    String narrow = fit(text, millis / NARROW_CHAR_MILLIS);
    if (wide.equals(narrow)) {
      text(css, period, lane, wide);
    } else {
      text(css + " wide", period, lane, wide);
      text(css + " narrow", period, lane, narrow);
    }
  }

  private static String fit(String text, long characters) {
    String number = text.replaceAll("\\D", "");
    if (text.length() < characters) {
      return text;
    }
    return number.length() < characters ? number : "";
  }

  private void text(String css, Period period, int lane, String text) {
    if (!text.isEmpty()) {
      draw(
          "<text class=\"%s\" x=\"%s\" dx=\"6\" y=\"%d\">%s</text>",
          css, x(period.fromMillis()), lane * LANE + MIDDLE + 4, text);
    }
  }

  static String x(long millis) {
    return format("%.2f%%", LEFT_PERCENT + WIDTH_PERCENT * millis / END_MILLIS);
  }

  static String width(long millis) {
    return format("%.2f%%", WIDTH_PERCENT * millis / END_MILLIS);
  }

  void draw(String template, Object... values) {
    shapes.append(format(template, values)).append('\n');
  }

  @SuppressWarnings("AnnotateFormatMethod") // The annotation is not on this module's class path.
  static String format(String template, Object... values) {
    return String.format(Locale.ROOT, template, values);
  }
}
