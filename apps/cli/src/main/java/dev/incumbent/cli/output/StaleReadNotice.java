package dev.incumbent.cli.output;

import dev.incumbent.election.Read;
import dev.incumbent.output.Output;

/** Reports that a read is not linearizable (S-10). */
public final class StaleReadNotice {
  private StaleReadNotice() {}

  /** Prints the maximum age of a stale read on stderr. */
  public static void note(Output output, Read<?> read) {
    if (!read.linearizable()) {
      output.note("stale read: " + age(read));
    }
  }

  private static String age(Read<?> read) {
    return read.ageMillis().isPresent()
        ? "up to " + read.ageMillis().getAsLong() + " ms old"
        : "of unknown age";
  }
}
