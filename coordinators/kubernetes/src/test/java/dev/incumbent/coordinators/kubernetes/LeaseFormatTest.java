package dev.incumbent.coordinators.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.codec.Bytes;
import dev.incumbent.store.StoredRecord;
import dev.incumbent.testing.Leading;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("kubernetes")
final class LeaseFormatTest {
  /** As client-go's elector makes it. A real API server adds nothing to what is not there. */
  @Test
  void aLeaseThatHasNoneIsGivenAnnotationsAndLabelsBeforeAnythingIsAddedToThem() {
    Lease bare =
        Serialization.unmarshal(
            "{\"metadata\": {\"name\": \"orders\", \"uid\": \"1\", \"resourceVersion\": \"7\"}}",
            Lease.class);
    LeaseView before = LeaseView.of(bare);
    StoredRecord first = new StoredRecord(1, 0, "", Bytes.utf8(""));
    assertThat(
            LeaseFormat.Written.of(Leading.ORDERS, "id", before, first).replacing(before).stream()
                .map(step -> step.get("op") + " " + step.get("path")))
        .containsSubsequence(
            "add /metadata/annotations",
            "add /metadata/annotations/incumbent.dev~1body",
            "add /metadata/labels",
            "add /metadata/labels/incumbent.dev~1election");
  }

  /** A version that other clients chose as well does not make their write this one's. */
  @Test
  void aWriteIsNotTakenForTheSameOneByAnotherClient() {
    StoredRecord first = new StoredRecord(1, 0, "", Bytes.utf8(""));
    List<LeaseFormat.Written> writes =
        IntStream.range(0, 10_000)
            .mapToObj(_ -> LeaseFormat.Written.of(Leading.ORDERS, "id", LeaseView.NONE, first))
            .toList();
    for (int i = 1; i < writes.size(); i++) {
      LeaseView made = LeaseView.of(writes.get(i).create("elections", "orders"));
      assertThat(made.isBy(writes.get(i))).isTrue();
      assertThat(made.isBy(writes.get(i - 1))).isFalse();
    }
  }
}
