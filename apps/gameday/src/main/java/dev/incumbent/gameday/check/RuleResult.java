package dev.incumbent.gameday.check;

/** The result for one rule of {@code docs/spec.md}. */
public record RuleResult(String rule, State state, String detail) {
  /** Whether the rule held. */
  public enum State {
    HELD,
    VIOLATED,
    /** The observations do not decide the rule. */
    NOT_JUDGED
  }

  public static RuleResult of(String rule, boolean held, String detail) {
    return new RuleResult(rule, held ? State.HELD : State.VIOLATED, detail);
  }

  public static RuleResult notJudged(String rule, String detail) {
    return new RuleResult(rule, State.NOT_JUDGED, detail);
  }
}
