package dev.incumbent.gameday.config;

import dev.incumbent.election.ElectionView;
import java.util.Map;
import java.util.function.Consumer;

/** What a game day needs from the program that runs it. */
public interface GameDayRunner {
  /** Returns the program's name and version, for the report. */
  String version();

  /** Passes the process's termination signals to {@code abort} from now on. */
  void onSignal(Consumer<AbortCause> abort);

  /** Whether the leader recorded that its work failed, which ends a leadership with a release. */
  boolean hasWorkFailed(ElectionView.Past past);

  /** Removes secrets from the output of a user's command. */
  String mask(String text);

  /** Prepares the environment of a command that the user supplied. */
  ProcessBuilder forUserCommand(ProcessBuilder builder);

  /**
   * Returns the Raft address of each member of the built-in cluster, by its client address.
   *
   * @throws GameDayRefusedException if the members cannot be listed
   */
  Map<String, String> raftAddresses();
}
