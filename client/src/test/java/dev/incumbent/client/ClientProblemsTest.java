package dev.incumbent.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.election.ElectionName;
import dev.incumbent.election.WorkProblem;
import dev.incumbent.fencing.FencingToken;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class ClientProblemsTest {
  @Test
  void reportsAFailedClaimForAMinuteWithoutItsPassword() {
    AtomicLong seconds = new AtomicLong();
    ClientProblems problems = new ClientProblems(() -> TimeUnit.SECONDS.toNanos(seconds.get()));
    problems.claimFailed(new ElectionName("job/mail"), "denied:\npassword=secret");

    seconds.set(60);
    assertThat(problems.list())
        .extracting(WorkProblem::cause)
        .containsExactly("denied: password=***");
    seconds.set(61);
    assertThat(problems.list()).isEmpty();
  }

  @Test
  void reportsLateTasksOfAtMost100LockGroupsForAnHour() {
    AtomicLong minutes = new AtomicLong();
    ClientProblems problems = new ClientProblems(() -> TimeUnit.MINUTES.toNanos(minutes.get()));
    for (int group = 0; group <= 100; group++) {
      assertThat(problems.outlived(new ElectionName(group + "/lock/1"))).contains("outlived");
    }
    minutes.set(60);
    problems.outlived(new ElectionName("7/lock/2"));
    assertThat(problems.list()).hasSize(100);

    minutes.set(61);
    assertThat(problems.list()).extracting(WorkProblem::name).containsExactly("7/lock/*");
  }

  @Test
  void reportsTheThirdStaleEndOfAtMost1000ElectionsForTwoMinutes() {
    AtomicLong minutes = new AtomicLong();
    ClientProblems problems = new ClientProblems(() -> TimeUnit.MINUTES.toNanos(minutes.get()));
    for (long token : new long[] {1, 2, 2, 3}) {
      assertThat(problems.list()).isEmpty();
      for (int election = 0; election <= 1_000; election++) {
        problems.rejected(new ElectionName("e" + election), new FencingToken(token), "stale");
      }
    }

    minutes.set(2);
    assertThat(problems.list()).hasSize(1_000);
    minutes.set(3);
    assertThat(problems.list()).isEmpty();
    minutes.set(61);
    problems.rejected(new ElectionName("e0"), new FencingToken(4), "stale");
    assertThat(problems.list()).isEmpty();
  }
}
