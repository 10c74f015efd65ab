package dev.incumbent.lab.demo;

import java.util.Optional;

/** A phase violated a rule of the specification, or was inconclusive. */
final class PhaseFailedException extends Exception {
  private static final long serialVersionUID = 1L;

  /** Empty if the phase was inconclusive. */
  private final String rule;

  /** Reports a violation of {@code rule}. */
  PhaseFailedException(String rule, String message) {
    super(message);
    this.rule = rule;
  }

  /** Reports that the situation under test did not arise, although no rule requires it to. */
  static PhaseFailedException inconclusive(String reason) {
    return new PhaseFailedException("", reason);
  }

  /** The violated rule, if there is one. */
  Optional<String> rule() {
    return Optional.of(rule).filter(it -> !it.isEmpty());
  }
}
