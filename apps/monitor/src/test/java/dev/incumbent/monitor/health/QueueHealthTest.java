package dev.incumbent.monitor.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.jobs.QueueInfo;
import dev.incumbent.monitor.health.QueueHealth.QueueProblem;
import dev.incumbent.monitor.health.QueueHealth.QueueReads;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class QueueHealthTest {
  private static QueueInfo rows(int due, int running) {
    Duration age = Duration.ofMinutes(due == 0 ? 0 : 2);
    return new QueueInfo("pay", "shop", false, due, running, 0, age, Optional.of(Instant.EPOCH));
  }

  private static List<QueueProblem> judge(QueueInfo earlier, QueueInfo now, String vacantSlot) {
    List<ElectionHealth> slots =
        HealthReport.of(List.of(HealthReport.vacant(vacantSlot)), Instant.now()).elections();
    assertThat(slots).allMatch(it -> it.isIdle() && it.shard().isEmpty());
    return QueueReads.NONE
        .next(List.of(earlier))
        .next(List.of(now))
        .judge(slots, "")
        .getFirst()
        .problems();
  }

  @Test
  void aReadBetweenTwoAttemptsOfABurstIsHealthy() {
    assertThat(judge(rows(900, 0), rows(800, 0), "queue/member/1")).isEmpty();
    assertThat(judge(rows(900, 1), rows(900, 0), "queue/member/1")).isEmpty();
    assertThat(judge(rows(900, 0), rows(901, 0), "queue/member/1"))
        .containsExactly(QueueProblem.OVERDUE);
  }

  @Test
  void aRunningRowIsOverdueIfAllSlotsOfItsApplicationAreVacant() {
    assertThat(judge(rows(0, 1), rows(0, 1), "shop/queue/member/1"))
        .containsExactly(QueueProblem.OVERDUE);
    assertThat(judge(rows(0, 1), rows(0, 1), "other/queue/member/1")).isEmpty();
  }
}
