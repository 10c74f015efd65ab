package dev.incumbent.lab.bench.driver;

import dev.incumbent.lab.Figure;

/**
 * What a benchmark's figures are in.
 *
 * @param word as people read it, {@code ms} for instance
 */
public record MeasuredUnit(String word, Better better) {
  /** Which of two figures is the better one. */
  public enum Better {
    LOWER,
    HIGHER
  }

  public static final MeasuredUnit MILLIS = new MeasuredUnit("ms", Better.LOWER);
  public static final MeasuredUnit A_SECOND = new MeasuredUnit("a second", Better.HIGHER);
  public static final MeasuredUnit MEBIBYTES = new MeasuredUnit("MiB", Better.LOWER);
  public static final MeasuredUnit PERCENT = new MeasuredUnit("percent", Better.LOWER);

  /**
   * How many times as good ours is as the peer's, by the medians: more than 1 is ahead. It is no
   * finite number where one of them never happened.
   */
  double ratio(Figure ours, Figure peers) {
    return better == Better.LOWER ? peers.median() / ours.median() : ours.median() / peers.median();
  }
}
