package dev.incumbent.cli.doctor;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.cli.doctor.Finding.Check;
import dev.incumbent.cli.doctor.Finding.Grade;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Test;

final class DoctorLimitTest {
  @Test
  void failsACheckThatNeverEndsAndIgnoresInterrupts() throws Exception {
    Semaphore never = new Semaphore(0);
    var findings = DoctorCommand.within(Duration.ofMillis(10), _ -> never.acquireUninterruptibly());
    never.release();
    assertThat(findings).containsOnlyKeys(Check.REACHABLE);
    assertThat(findings.get(Check.REACHABLE).grade()).isEqualTo(Grade.FAIL);
  }
}
