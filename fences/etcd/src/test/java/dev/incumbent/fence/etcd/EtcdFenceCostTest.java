package dev.incumbent.fence.etcd;

import static dev.incumbent.kit.fence.TestClaims.writer;
import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.kit.fence.FenceUnderTest.Step;
import dev.incumbent.kit.fence.TestClaims;
import dev.incumbent.kit.fence.WriteCost;
import dev.incumbent.testing.EtcdServer;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.PutOption;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Prints the median time of fenced and unfenced writes of 1 KiB, which take turns. */
@Tag("bench")
final class EtcdFenceCostTest {
  private static final int WRITES = 2_000;

  @Test
  void measuresFencedBesideUnfencedWrites() throws Exception {
    EtcdServer server = EtcdServer.begin();
    try (EtcdScope scope = new EtcdScope(server, false)) {
      scope.direct.claim(TestClaims.of(1));
      ByteSequence key = EtcdScope.bytes(scope.data + "cost");
      ByteSequence data = ByteSequence.from(new byte[1_024]);
      List<Op> put = List.of(Op.put(key, data, PutOption.DEFAULT));
      List<Step> writes =
          List.of(
              () -> scope.direct.txn(writer(1), List.of(), put, List.of()),
              () -> scope.client.getKVClient().put(key, data).get());
      System.out.printf(
          "microseconds: fenced %d, unfenced %d%n",
          WriteCost.medianMicros(WRITES, writes).toArray());
      assertThat(scope.client.getKVClient().get(key).get().getKvs().getFirst().getVersion())
          .isEqualTo(2 * WRITES);
    } finally {
      server.stop();
    }
  }
}
