package dev.incumbent.internal;

/** Marks a recipe's work that returns in order to leave its election, which is then not logged. */
public interface SelfStopping {}
