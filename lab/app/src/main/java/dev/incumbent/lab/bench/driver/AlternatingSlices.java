package dev.incumbent.lab.bench.driver;

import com.google.gson.JsonObject;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/**
 * The measurements of systems that all stay up and take turns, one short slice each per round. Two
 * systems are compared round by round, so a change in the machine's speed cancels out.
 */
public final class AlternatingSlices {
  /** The 97.5th percentile of Student's t, from one degree of freedom. */
  private static final double[] STUDENT_T = {12.706, 4.303, 3.182, 2.776, 2.571};

  private final double[][] valuesBySystem;

  /** Measures one slice. */
  public interface Slice {
    /** Returns the rate or the time of the system with that zero-based index. */
    double measure(int system) throws InterruptedException;
  }

  /** The geometric mean of the rounds' ratios, and its 95 % confidence interval. */
  public record PairedRatio(double value, double low, double high) {
    public JsonObject toJson() {
      JsonObject object = new JsonObject();
      object.addProperty("value", Math.round(value * 1_000) / 1e3);
      object.addProperty("low", Math.round(low * 1_000) / 1e3);
      object.addProperty("high", Math.round(high * 1_000) / 1e3);
      return object;
    }

    @Override
    public String toString() {
      return String.format(Locale.ROOT, "%.2f (%.2f to %.2f)", value, low, high);
    }
  }

  private AlternatingSlices(double[][] valuesBySystem) {
    this.valuesBySystem = valuesBySystem;
  }

  /**
   * Every second round runs in reverse (A B C, C B A), so that a steady drift favours no system.
   */
  public static AlternatingSlices measure(int systems, int rounds, Slice slice)
      throws InterruptedException {
    double[][] values = new double[systems][rounds];
    for (int round = 0; round < rounds; round++) {
      for (int turn = 0; turn < systems; turn++) {
        int system = round % 2 == 0 ? turn : systems - 1 - turn;
        values[system][round] = slice.measure(system);
      }
    }
    return new AlternatingSlices(values);
  }

  /**
   * Divides one system's values by another's. Empty if there are fewer than two rounds, or if a
   * value is zero or infinite: omitting such a round would hide a stall.
   */
  public Optional<PairedRatio> ratio(int system, int other) {
    double[] logs = new double[valuesBySystem[system].length];
    Arrays.setAll(logs, i -> Math.log(valuesBySystem[system][i] / valuesBySystem[other][i]));
    int count = logs.length;
    double mean = Arrays.stream(logs).sum() / count;
    if (count < 2 || !Double.isFinite(mean)) {
      return Optional.empty();
    }
    double variance = Arrays.stream(logs).map(it -> (it - mean) * (it - mean)).sum() / (count - 1);
    double margin = studentT(count - 1) * Math.sqrt(variance / count);
    return Optional.of(
        new PairedRatio(Math.exp(mean), Math.exp(mean - margin), Math.exp(mean + margin)));
  }

  /** Beyond the table, the series is accurate to 0.1 %. */
  private static double studentT(int degrees) {
    return degrees <= STUDENT_T.length
        ? STUDENT_T[degrees - 1]
        : 1.96 + (2.372 + (2.823 + 2.556 / degrees) / degrees) / degrees;
  }
}
