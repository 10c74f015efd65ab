package dev.incumbent.history;

/** The id of a rule that the history violates, and a description of the violation. */
public record Violation(String rule, String what) {}
