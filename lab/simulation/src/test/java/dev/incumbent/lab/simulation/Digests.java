package dev.incumbent.lab.simulation;

import dev.incumbent.lab.simulation.renewals.IdleSeeds;
import java.util.StringJoiner;
import java.util.stream.LongStream;

/**
 * Prints the digests of the full traces of a range of seeds, to compare runs across JVMs, or before
 * and after a refactoring. The arguments are the first seed, the number of seeds, and optionally
 * one simulation: {@code STEADY}, {@code CHURN} or {@code IDLE}.
 */
final class Digests {
  private Digests() {}

  public static void main(String[] args) {
    long from = Long.parseLong(args[0]);
    long seeds = Long.parseLong(args[1]);
    if (args.length == 2) {
      System.out.println(of(from, seeds));
    } else {
      of(args[2], from, seeds).mapToObj(Long::toHexString).forEach(System.out::println);
    }
  }

  private static LongStream of(String simulation, long from, long seeds) {
    return simulation.equals("IDLE")
        ? LongStream.of(IdleSeeds.digests(from, seeds))
        : LongStream.range(from, from + seeds)
            .map(seed -> SimSoak.runSeed(SimKind.valueOf(simulation), seed, true).digest());
  }

  static String of(long from, long seeds) {
    StringJoiner digests = new StringJoiner(" ");
    for (long seed = from; seed < from + seeds; seed++) {
      for (SimKind kind : SimKind.values()) {
        digests.add(Long.toHexString(SimSoak.runSeed(kind, seed, true).digest()));
      }
    }
    return digests.toString();
  }
}
