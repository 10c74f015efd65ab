package dev.incumbent.cluster.engine.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.junit.jupiter.api.Test;

final class CommitPacerTest {
  private final CommitPacer pacer = new CommitPacer();
  private final long startNanos = System.nanoTime();

  @Test
  void passesEveryEntryButOneCommitIndexPerPeriod() {
    var paced =
        LongStream.range(0, 50)
            .mapToObj(i -> pacer.pace(append(i), startNanos + TimeUnit.MILLISECONDS.toNanos(i)))
            .toList();

    assertThat(paced).allMatch(request -> request.getEntriesCount() == 1);
    assertThat(paced)
        .map(AppendEntriesRequestProto::getLeaderCommit)
        .filteredOn(index -> index >= 0)
        .containsExactly(0L, 20L, 40L);
  }

  @Test
  void passesTheCommitIndexOfEveryHeartbeat() {
    pacer.pace(append(1), startNanos);
    var heartbeat = append(2).toBuilder().clearEntries().build();

    assertThat(pacer.pace(heartbeat, startNanos)).isEqualTo(heartbeat);
  }

  private static AppendEntriesRequestProto append(long committed) {
    return AppendEntriesRequestProto.newBuilder()
        .setLeaderCommit(committed)
        .addEntries(LogEntryProto.newBuilder().setIndex(committed + 1))
        .build();
  }
}
