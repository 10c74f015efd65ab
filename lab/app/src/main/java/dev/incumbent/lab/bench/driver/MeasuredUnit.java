package dev.incumbent.lab.bench.driver;

import dev.incumbent.lab.Figure;

/**
 * The unit of a benchmark's figures.
 *
 * @param label the printed form, such as {@code ms}
 */
public record MeasuredUnit(String label, Better better) {
  /** The direction in which a figure is better. */
  public enum Better {
    LOWER,
    HIGHER
  }

  public static final MeasuredUnit MILLIS = new MeasuredUnit("ms", Better.LOWER);
  public static final MeasuredUnit PER_SECOND = new MeasuredUnit("a second", Better.HIGHER);
  public static final MeasuredUnit MEBIBYTES = new MeasuredUnit("MiB", Better.LOWER);
  public static final MeasuredUnit PERCENT = new MeasuredUnit("percent", Better.LOWER);

  /**
   * The factor by which Incumbent's median is better than the peer's: above 1, Incumbent is ahead.
   * A median that is a timeout gives no meaningful factor.
   */
  double ratio(Figure incumbent, Figure peer) {
    return better == Better.LOWER
        ? peer.median() / incumbent.median()
        : incumbent.median() / peer.median();
  }
}
