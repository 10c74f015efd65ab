package dev.incumbent.lab.simulation;

import java.util.StringJoiner;

/** Prints the digests of the full traces of a range of seeds, to compare runs across JVMs. */
final class Digests {
  private Digests() {}

  public static void main(String[] args) {
    System.out.println(of(Long.parseLong(args[0]), Long.parseLong(args[1])));
  }

  static String of(long from, long seeds) {
    StringJoiner digests = new StringJoiner(" ");
    for (long seed = from; seed < from + seeds; seed++) {
      for (SimKind kind : SimKind.values()) {
        digests.add(Long.toHexString(kind.run(seed, true).digest()));
      }
    }
    return digests.toString();
  }
}
