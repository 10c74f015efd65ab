package dev.incumbent.gameday.check;

import dev.incumbent.gameday.config.GameDayRefusedException;
import java.util.function.Supplier;

/** A precondition, whether it holds, and what the check found. */
public record Precondition(String name, boolean ok, String detail) {
  /** Holds if {@code check} returns. Otherwise its exception gives the reason. */
  public static Precondition of(String name, Supplier<String> check) {
    try {
      return new Precondition(name, true, check.get());
    } catch (GameDayRefusedException e) {
      return new Precondition(name, false, String.valueOf(e.getMessage()));
    }
  }
}
