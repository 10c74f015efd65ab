package dev.incumbent.gameday.config;

/** A game day cannot run as requested, and has changed nothing. The message gives the reason. */
public final class GameDayRefusedException extends IllegalArgumentException {
  private static final long serialVersionUID = 1L;

  public GameDayRefusedException(String message) {
    super(message);
  }
}
