package dev.incumbent.lab.command;

import dev.incumbent.lab.FaultyClassFile;
import dev.incumbent.lab.faults.SeededBug;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;

/** The bugs that {@code faults --break} can seed, and the faults that expose them. */
enum SeededBugOption {
  /** S-3: the store skips the fence check. */
  FENCE("dev/incumbent/fencing/FenceRule", false, "pause-leader"),
  /** S-1: restarted nodes reset the token counter. */
  TOKEN("dev/incumbent/core/machine/GrantNumbers", true, "crash-all-nodes"),
  /** S-10: a stale read is presented as linearizable. */
  STALE_READ("dev/incumbent/election/Read", false, "partition-minority"),
  /** S-7: a lease that was valid once is not checked again. */
  RECHECK("dev/incumbent/core/session/RenewedLease", false, "pause-majority"),
  /** S-4: the work starts before any fence is claimed. The first election exposes it. */
  ELECTED_EARLY("dev/incumbent/client/Promotion", false, ""),
  /** S-10: a node confirms a read alone, although the majority is down. */
  IDLE_MAJORITY("dev/incumbent/core/node/NodeReads", false, "pause-majority");

  private final String type;
  private final boolean onlyAfterRestart;
  private final String kind;

  SeededBugOption(String type, boolean onlyAfterRestart, String kind) {
    this.type = type;
    this.onlyAfterRestart = onlyAfterRestart;
    this.kind = kind;
  }

  private FaultyClassFile classFile() {
    return new FaultyClassFile(type + ".class");
  }

  /**
   * Checks that the faulty class is available.
   *
   * @throws dev.incumbent.cli.CommandFailedException as bad input, if it is not
   */
  void requirePresent() {
    classFile().requirePresent(toString());
  }

  /** Writes the faulty class below {@code directory}. */
  SeededBug extractTo(Path directory) {
    return new SeededBug(classFile().extractTo(directory), onlyAfterRestart);
  }

  /**
   * The faults that expose the bug, if it needs any. The fence's fault is injected twice, because a
   * resumed leader may notice that it must stop before any of its writes gets through.
   */
  List<String> kinds() {
    if (kind.isEmpty()) {
      return List.of();
    }
    return this == FENCE ? List.of(kind, kind) : List.of(kind);
  }

  /** The value on the command line. */
  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
