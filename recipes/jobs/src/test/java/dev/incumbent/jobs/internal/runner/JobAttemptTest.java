package dev.incumbent.jobs.internal.runner;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.election.Leadership;
import dev.incumbent.election.StopSignal;
import dev.incumbent.jobs.RunRecord;
import dev.incumbent.jobs.RunState;
import dev.incumbent.jobs.internal.runner.JobAttempt.Ending;
import java.lang.reflect.Proxy;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** After a shortage of threads, an attempt can get its thread before the stop signal's callback. */
final class JobAttemptTest {
  private final AtomicBoolean hasRun = new AtomicBoolean();

  @Test
  void doesNotStartTheCodeAfterItsLeadershipWasLost() throws Exception {
    assertThat(attemptAfter(StopSignal.Cause.LOST)).isEqualTo(Ending.STOPPED);
    assertThat(hasRun).isFalse();
  }

  @Test
  void j3_knowsThatCodeWhichWasStoppedFirstHasNotStarted() throws Exception {
    JobAttempt attempt = attempt(StopSignal.Cause.HANDOVER);
    attempt.stop();

    assertThat(attempt.run(Optional.empty())).isEqualTo(Ending.STOPPED);
    assertThat(attempt.preventStart()).isTrue();
    assertThat(hasRun).isFalse();
  }

  @Test
  void startsTheCodeDuringAPlannedHandOver() throws Exception {
    assertThat(attemptAfter(StopSignal.Cause.HANDOVER)).isEqualTo(Ending.RETURNED);
    assertThat(hasRun).isTrue();
  }

  private Ending attemptAfter(StopSignal.Cause cause) throws InterruptedException {
    return attempt(cause).run(Optional.empty());
  }

  private JobAttempt attempt(StopSignal.Cause cause) {
    StopSignal signal =
        stub(
            StopSignal.class,
            Map.of("cause", Optional.of(cause), "asStage", new CompletableFuture<>()));
    Leadership leadership = stub(Leadership.class, Map.of("stopSignal", signal, "hashCode", 1));
    RunRecord record =
        new RunRecord(
            "report",
            1,
            Instant.EPOCH,
            Optional.empty(),
            RunState.RUNNING,
            1,
            0,
            Instant.EPOCH,
            Optional.empty(),
            Optional.empty(),
            "a",
            1,
            "");
    AttemptState run =
        new AttemptState(
            List.of(new AttemptState.Subject(record, "key", "", "")),
            leadership,
            (_, _) -> false,
            () -> false);
    return new JobAttempt(run, _ -> hasRun.set(true), null);
  }

  private static <T> T stub(Class<T> type, Map<String, Object> answers) {
    return type.cast(
        Proxy.newProxyInstance(
            type.getClassLoader(),
            new Class<?>[] {type},
            (proxy, method, args) ->
                method.getName().equals("equals")
                    ? proxy == args[0]
                    : answers.get(method.getName())));
  }
}
