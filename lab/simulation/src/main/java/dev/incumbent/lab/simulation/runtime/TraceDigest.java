package dev.incumbent.lab.simulation.runtime;

/**
 * A hash of a trace's times and values. It omits the names of Java types and record components, so
 * a refactoring that changes no behaviour changes no digest.
 *
 * <p>For example, {@code Read[call=7]} is hashed as {@code [=7]}.
 */
public final class TraceDigest {
  private static final long FNV_PRIME = 0x100000001b3L;

  private long value = 0xcbf29ce484222325L;

  public void add(long bits) {
    value = (value ^ bits) * FNV_PRIME;
  }

  /** Adds a line, without the identifiers that directly precede {@code [} or {@code =}. */
  public void add(String line) {
    long beforeIdentifier = value;
    for (int i = 0; i < line.length(); i++) {
      char next = line.charAt(i);
      if (next == '[' || next == '=') {
        value = beforeIdentifier;
      }
      add(next);
      if (!Character.isLetterOrDigit(next)) {
        beforeIdentifier = value;
      }
    }
  }

  public long value() {
    return value;
  }
}
