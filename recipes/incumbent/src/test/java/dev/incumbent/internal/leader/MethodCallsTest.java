package dev.incumbent.internal.leader;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.election.ElectionName;
import dev.incumbent.election.Leadership;
import dev.incumbent.internal.leader.LeaderOnlyMethod.CatchUp;
import dev.incumbent.internal.leader.LeaderOnlyMethod.Schedule;
import dev.incumbent.internal.leader.LeaderOnlyMethod.Timing;
import dev.incumbent.testing.Await;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

final class MethodCallsTest {
  private final MethodCalls calls =
      new MethodCalls(
          new LeaderOnlyMethod(
              "Mail.send",
              "mail",
              Schedule.ON,
              true,
              true,
              CatchUp.SCHEDULED,
              Timing.NONE,
              Optional.empty(),
              List.of()));
  private final CountDownLatch started = new CountDownLatch(1);
  private final CompletableFuture<String> result = new CompletableFuture<>();
  private final FutureTask<String> call =
      new FutureTask<>(() -> calls.track("Mail.send", endedLeadership(), this::work));
  private boolean returnsDuringCheck;

  static List<Named<Predicate<MethodCalls>>> checks() {
    return List.of(
        Named.of("isAbandoned", MethodCalls::isAbandoned),
        Named.of("isStuck", MethodCalls::isStuck),
        Named.of("hungCalls", it -> !it.hungCalls(System.nanoTime()).isEmpty()));
  }

  @AfterEach
  void finishCall() throws Exception {
    result.complete("sent");
    call.get();
  }

  @ParameterizedTest
  @MethodSource("checks")
  void reportsAnAbandonedCallUnlessItReturnsDuringTheCheck(Predicate<MethodCalls> check)
      throws Exception {
    new Thread(call).start();
    Await.until(started);
    assertThat(check.test(calls)).isTrue();
    assertThat(calls.isWorking()).isFalse();

    returnsDuringCheck = true;

    assertThat(check.test(calls)).isFalse();
  }

  private String work() {
    started.countDown();
    return result.join();
  }

  private Leadership endedLeadership() {
    return (Leadership)
        Proxy.newProxyInstance(
            getClass().getClassLoader(),
            new Class<?>[] {Leadership.class},
            (proxy, method, _) ->
                switch (method.getName()) {
                  case "hashCode" -> System.identityHashCode(proxy);
                  case "election" -> new ElectionName("mail");
                  case "remaining" -> {
                    if (returnsDuringCheck) {
                      finishCall();
                    }
                    yield Duration.ZERO;
                  }
                  default -> throw new UnsupportedOperationException(method.getName());
                });
  }
}
