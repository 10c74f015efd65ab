package dev.incumbent.lab.database;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/** Chooses faults. A seed repeats the choices, but not the timing of the processes. */
final class Plan {
  /** Faults that start in this order, last for a time, and end in the reverse order. */
  record Step(List<Fault> faults, Duration duration) {
    @Override
    public String toString() {
      return faults + " for " + duration.toSeconds() + " s";
    }
  }

  private Plan() {}

  /** Each fault that applies, once. Some get a second fault, and some outlast the time of L-6. */
  static List<Step> of(Setup setup, Random random) {
    List<Step> steps = new ArrayList<>();
    for (Fault fault : Fault.values()) {
      if (fault.appliesTo(setup)) {
        boolean combined = !Fault.OF_APPLICATION.contains(fault) && random.nextInt(3) == 0;
        Duration base =
            random.nextInt(6) == 0 ? Checker.REPORT_WITHIN.plusSeconds(5) : Duration.ZERO;
        steps.add(
            new Step(
                combined ? List.of(pick(Fault.OF_APPLICATION, random), fault) : List.of(fault),
                base.plusSeconds(random.nextInt(1, 21))));
      }
    }
    Collections.shuffle(steps, random);
    return steps;
  }

  /** Parses steps such as {@code BLACK_HOLE:5,PAUSED_REPLICA+CRASH:20}, in seconds. */
  static List<Step> parse(String text) {
    List<Step> steps = new ArrayList<>();
    for (String step : text.split(",", -1)) {
      String[] parts = step.split(":", -1);
      if (parts.length != 2) {
        throw new IllegalArgumentException("'" + step + "' is not a step. Write FAULT:SECONDS.");
      }
      steps.add(
          new Step(
              Stream.of(parts[0].split("\\+")).map(Fault::valueOf).toList(),
              Duration.ofSeconds(Long.parseLong(parts[1]))));
    }
    return steps;
  }

  static <T> T pick(List<T> choices, Random random) {
    return choices.get(random.nextInt(choices.size()));
  }
}
