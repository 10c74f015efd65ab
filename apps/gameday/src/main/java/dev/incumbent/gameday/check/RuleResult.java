package dev.incumbent.gameday.check;

/** The result for one rule of {@code docs/spec.md}, or for the user's check. */
public record RuleResult(String rule, State state, String detail) {
  /** The id under which the result of {@code --check} is reported. */
  public static final String DATA = "DATA";

  /** Returns the rule's heading in the specification. */
  public String title() {
    return switch (rule) {
      case "S-1" -> "Fencing tokens always increase";
      case "S-2" -> "Leases do not overlap";
      case "S-3" -> "A fence rejects stale writes";
      case "S-5" -> "Work stops before the leadership is released";
      case "S-10" -> "Changes require a quorum";
      case "C-1" -> "Every start has one end";
      case "L-1" -> "A crashed leader is replaced";
      case "L-2" -> "Elections recover automatically";
      case "L-3" -> "A coordinator failover changes no leadership";
      case "L-4" -> "A planned hand-over waits for no timer";
      case DATA -> "The application's data passes your check";
      default -> throw new IllegalStateException("rule " + rule + " has no title");
    };
  }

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
