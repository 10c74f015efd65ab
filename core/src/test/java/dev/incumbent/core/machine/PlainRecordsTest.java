package dev.incumbent.core.machine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.election.ElectionName;
import dev.incumbent.fencing.FencingToken;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** What the simulation of wide locks cannot reach by chance. */
final class PlainRecordsTest {
  /** The steps of a thousand writes, each of which adds at most 2^30 to the version. */
  private static final long THOUSAND_STEPS = 1_000L << 30;

  @Test
  void s2_theVersionsAfterAMarkerDoNotReachTheMarkerOfACloseToken() {
    long[] markers = LongStream.range(1, 1_000_000).map(PlainRecords::marker).sorted().toArray();

    long closest =
        IntStream.range(1, markers.length)
            .mapToLong(i -> markers[i] - markers[i - 1])
            .min()
            .orElseThrow();

    assertThat(closest).isGreaterThan(THOUSAND_STEPS);
    assertThat(markers[markers.length - 1]).isLessThan(PlainRecords.MARKER_BASE);
  }

  @Test
  void theMarkerIsAStoredFormat() {
    assertThat(PlainRecords.marker(1)).isEqualTo(0x9872_2191_A02D_60FBL);
  }

  @Test
  void theIndexOfTheLargestTokenDoesNotOverflow() {
    ElectionName name = new ElectionName("orders/lock/000001");
    RecordState largest = PlainRecords.upTo(name, FencingToken.MAX_VALUE);

    assertThat(RecordState.decode(name, largest.encode()).index()).isEqualTo(1L << 62);
  }
}
