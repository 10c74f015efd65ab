package dev.incumbent.cli.doctor;

import dev.incumbent.output.Output;
import java.util.Locale;
import java.util.Set;

/**
 * The result of one check.
 *
 * @param remedy empty if there is nothing to do, or if the detail includes it
 */
record Finding(Check check, Grade grade, String detail, String remedy) {
  /** The checks, in the order in which they are printed. */
  enum Check {
    REACHABLE,
    LOGIN,
    READ,
    WRITE,
    /** Printed only if the last promotion of an election has failed. */
    FENCE,
    /** Printed only for a coordinator that tests it. */
    ATOMICITY,
    DURABILITY,
    /** Printed only if an old snapshot slows the database. */
    SNAPSHOT,
    ROUND_TRIP,
    PAUSES,
    CLOCK,
    /** Printed only with {@code --fence}, or if the coordinator's database has protected tables. */
    PROTECTION,
    /** Printed only if the fence's database is behind Pgpool-II. */
    PGPOOL,
    /** Printed only if the database has the table of queued jobs. */
    QUEUE,
    /** Printed only if {@code --fence} is a Kafka fence. */
    REPLICAS;

    boolean isOptional() {
      return Set.of(FENCE, ATOMICITY, SNAPSHOT, PROTECTION, PGPOOL, QUEUE, REPLICAS).contains(this);
    }
  }

  /** Only {@code FAIL} would stop an election, or break a guarantee. */
  enum Grade {
    OK,
    WARN,
    FAIL,
    /** Not checked, because an earlier check failed or a client cannot see it. */
    SKIP
  }

  static Finding ok(Check check, String detail) {
    return new Finding(check, Grade.OK, detail, "");
  }

  static Finding warn(Check check, String detail, String remedy) {
    return new Finding(check, Grade.WARN, detail, remedy);
  }

  static Finding fail(Check check, String detail, String remedy) {
    return new Finding(check, Grade.FAIL, detail, remedy);
  }

  String text() {
    String word = grade == Grade.FAIL || grade == Grade.WARN ? grade.name() : Output.word(grade);
    String line = String.format(Locale.ROOT, "%-4s  %-10s  %s", word, Output.word(check), detail);
    return remedy.isEmpty() ? line : line + "\n" + " ".repeat(18) + "Remedy: " + remedy;
  }
}
