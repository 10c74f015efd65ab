package dev.incumbent.gameday;

/** The result for one rule of {@code docs/spec.md}. */
record RuleResult(String rule, State state, String words) {
  /** How it came out. */
  enum State {
    HELD,
    VIOLATED,
    /** What was seen does not decide it. */
    NOT_JUDGED
  }

  static RuleResult of(String rule, boolean held, String words) {
    return new RuleResult(rule, held ? State.HELD : State.VIOLATED, words);
  }

  static RuleResult notJudged(String rule, String words) {
    return new RuleResult(rule, State.NOT_JUDGED, words);
  }
}
