package dev.incumbent.gameday;

import java.util.function.Supplier;

/** One precondition, and how it was found. */
record Precondition(String what, boolean ok, String words) {
  /** Holds if {@code find} returns; else its refusal says why not. */
  static Precondition of(String what, Supplier<String> find) {
    try {
      return new Precondition(what, true, find.get());
    } catch (GameDayRefusedException e) {
      return new Precondition(what, false, String.valueOf(e.getMessage()));
    }
  }
}
