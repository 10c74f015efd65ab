package dev.incumbent.jobs.internal.queue;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.jobs.internal.queue.ModelQueueTable.Mutation;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs {@link QueueSimulation}. {@code seeds.from} and {@code seeds.count} choose the seeds. */
class QueueSimulationTest {
  private static Optional<String> findViolation(long seed, Mutation mutation) {
    try {
      new QueueSimulation(seed, mutation).run();
      return Optional.empty();
    } catch (AssertionError | RuntimeException e) {
      return Optional.of("seed " + seed + ": " + e + " at " + e.getStackTrace()[0]);
    }
  }

  @Test
  void q1ToQ4_holdInManySeeds() {
    long from = Long.getLong("seeds.from", 0);

    assertThat(
            LongStream.range(from, from + Long.getLong("seeds.count", 500))
                .mapToObj(it -> findViolation(it, Mutation.NONE))
                .flatMap(Optional::stream)
                .limit(5))
        .isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "CLAIM_WITHOUT_FENCE, a replaced worker has claimed",
    "NO_CLAIM_COMPARISON, committed after its cancellation",
    "DELETE_ALTHOUGH_DUE, lost",
    "NO_SIBLING_CHECK, two attempts can commit"
  })
  void detectsAStatementThatLacksACondition(Mutation mutation, String violation) {
    assertThat(
            LongStream.range(0, 2_000)
                .mapToObj(it -> findViolation(it, mutation))
                .flatMap(Optional::stream)
                .filter(it -> it.contains(violation))
                .findFirst())
        .isPresent();
  }
}
