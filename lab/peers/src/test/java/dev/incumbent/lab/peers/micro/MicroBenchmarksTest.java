package dev.incumbent.lab.peers.micro;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collection;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.openjdk.jmh.results.RunResult;
import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.RunnerException;
import org.openjdk.jmh.runner.options.OptionsBuilder;
import org.openjdk.jmh.runner.options.TimeValue;
import org.openjdk.jmh.runner.options.VerboseMode;

/** Checks that each benchmark runs. The runs are too short to give meaningful figures. */
@Tag("lab")
class MicroBenchmarksTest {
  private static Collection<RunResult> runBriefly() throws RunnerException {
    // Two builds on one machine may run this concurrently, which is harmless because nothing is
    // measured.
    System.setProperty("jmh.ignoreLock", "true");
    return new Runner(
            new OptionsBuilder()
                .forks(0)
                .warmupIterations(0)
                .measurementIterations(1)
                .measurementTime(TimeValue.milliseconds(50))
                .shouldFailOnError(true)
                .verbosity(VerboseMode.SILENT)
                .build())
        .run();
  }

  @Test
  void runsEachBenchmark() throws RunnerException {
    Collection<RunResult> results = runBriefly();

    assertThat(results)
        .extracting(result -> shortName(result.getParams().getBenchmark()))
        .containsExactlyInAnyOrder(
            "CodecBenchmark.renewal",
            "CodecBenchmark.write",
            "LeadershipBenchmark.call",
            "LeadershipBenchmark.clock",
            "LeadershipBenchmark.requireValid",
            "StateMachineBenchmark.cycle",
            "StateMachineBenchmark.write");
    assertThat(results)
        .allSatisfy(result -> assertThat(result.getPrimaryResult().getScore()).isPositive());
  }

  private static String shortName(String benchmark) {
    return benchmark.substring(MicroBenchmarksTest.class.getPackageName().length() + 1);
  }
}
