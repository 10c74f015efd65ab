package dev.incumbent.gameday;

/** The result for one rule of {@code docs/spec.md}. */
record RuleResult(String rule, State state, String detail) {
  /** Whether the rule held. */
  enum State {
    HELD,
    VIOLATED,
    /** The observations do not decide the rule. */
    NOT_JUDGED
  }

  static RuleResult of(String rule, boolean held, String detail) {
    return new RuleResult(rule, held ? State.HELD : State.VIOLATED, detail);
  }

  static RuleResult notJudged(String rule, String detail) {
    return new RuleResult(rule, State.NOT_JUDGED, detail);
  }
}
