package dev.incumbent.gameday.config;

/** A game day cannot run as requested, or must be aborted. The message gives the reason. */
public final class GameDayRefusedException extends IllegalArgumentException {
  private static final long serialVersionUID = 1L;

  public GameDayRefusedException(String message) {
    super(message);
  }
}
