package dev.incumbent.lab.bench.driver;

/** The line with which a benchmark announces its duration. */
public final class TimeEstimate {
  private TimeEstimate() {}

  /** Rounds up, to ten seconds or to whole minutes. */
  public static String text(long millis) {
    long seconds = (millis + 9_999) / 10_000 * 10;
    return "on an idle machine, this takes about "
        + (seconds < 120 ? seconds + " seconds" : (seconds + 59) / 60 + " minutes");
  }
}
