package dev.incumbent.gameday.config;

import java.util.function.Consumer;

/** What a game day needs from the program that runs it. */
public interface GameDayRunner {
  /** Returns the program's name and version, for the report. */
  String version();

  /** Passes the process's termination signals to {@code abort} from now on. */
  void onSignal(Consumer<AbortCause> abort);

  /** Prepares the environment of a command that the user supplied. */
  ProcessBuilder forUserCommand(ProcessBuilder builder);
}
