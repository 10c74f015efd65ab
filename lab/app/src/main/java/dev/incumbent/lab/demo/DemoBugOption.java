package dev.incumbent.lab.demo;

import dev.incumbent.lab.FaultyClassFile;
import java.nio.file.Path;
import java.util.Locale;

/** The bugs that {@code demo --break} can seed. */
enum DemoBugOption {
  /** Both stores skip the fence check. */
  FENCE("dev/incumbent/fencing/FenceRule.class", false),
  /**
   * The token counter restarts at 1 with the process. It is loaded from the full restart onwards.
   */
  TOKEN("dev/incumbent/core/machine/GrantNumbers.class", true),
  /** The candidate releases before its work has returned. */
  RELEASE("dev/incumbent/client/CallCounter.class", false);

  private final String file;
  private final boolean onlyAfterRestart;

  DemoBugOption(String file, boolean onlyAfterRestart) {
    this.file = file;
    this.onlyAfterRestart = onlyAfterRestart;
  }

  boolean onlyAfterRestart() {
    return onlyAfterRestart;
  }

  /**
   * Checks that the faulty class is on the class path.
   *
   * @throws dev.incumbent.cli.CommandFailedException as bad input, if it is not
   */
  void requirePresent() {
    new FaultyClassFile(file).requirePresent(name().toLowerCase(Locale.ROOT));
  }

  /**
   * Writes the faulty class below {@code directory}, and returns the class path entry that contains
   * it.
   */
  Path extractTo(Path directory) {
    return new FaultyClassFile(file).extractTo(directory);
  }
}
