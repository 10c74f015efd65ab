package dev.incumbent.micrometer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.Incumbent;
import dev.incumbent.election.WorkProblem;
import dev.incumbent.election.internal.CoordinatorWiring;
import dev.incumbent.locks.LockTimeoutException;
import dev.incumbent.locks.Locks;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.TimeGauge;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("client")
class LockMetricsTest {
  private static final Duration WAIT = Duration.ofMinutes(1);

  private final SimpleMeterRegistry registry = new SimpleMeterRegistry();
  private final LockMetrics metrics = new LockMetrics();

  @Test
  void registersSixMetersForAnyNumberOfKeys() throws Exception {
    try (Incumbent incumbent = Incumbent.connect("jdbc:h2:mem:locks;DB_CLOSE_DELAY=-1");
        IncumbentMetrics elections = new IncumbentMetrics(incumbent)) {
      elections.bindTo(registry);
      metrics.bindTo(registry);
      int before = registry.getMeters().size();
      Locks orders = Locks.builder(incumbent, "orders").listener(metrics).build();

      for (int key = 0; key < 500; key++) {
        double inside = orders.call(key, WAIT, _ -> held());
        assertThat(inside).isOne();
      }
      FutureTask<Double> other = new FutureTask<>(() -> orders.call(1, Duration.ZERO, _ -> held()));
      orders.call(
          1,
          WAIT,
          _ -> {
            new Thread(other).start();
            return assertThatThrownBy(other::get).hasCauseInstanceOf(LockTimeoutException.class);
          });

      assertThat(registry.getMeters()).hasSize(before + 6);
      assertThat(held()).isZero();
      assertThat(registry.get("incumbent.lock.wait").timer().count()).isEqualTo(501);
      assertThat(registry.get("incumbent.lock.hold").timer().count()).isEqualTo(501);
      assertThat(registry.get("incumbent.lock.timeouts").counter().count()).isOne();
      assertThat(registry.get("incumbent.lock.expired").counter().count()).isZero();
    }
  }

  @Test
  void registersMetersOnlyForTheFirstThousandNames() {
    metrics.bindTo(registry);
    for (int order = 0; order < 1_100; order++) {
      metrics.acquired("order:" + order, Duration.ZERO);
      metrics.released("order:" + order, WAIT, false);
      metrics.timedOut("invoice:" + order, WAIT);
    }
    metrics.acquired("order:0", Duration.ZERO);

    assertThat(registry.getMeters()).hasSize(6_000);
    assertThat(registry.get("incumbent.lock.held").tag("name", "order:0").gauge().value()).isOne();
  }

  @Test
  void countsAnExpiredHoldThatStartedBeforeTheRegistryWasBound() {
    metrics.acquired("orders", Duration.ZERO);
    metrics.bindTo(registry);
    metrics.released("orders", WAIT, true);

    assertThat(held()).isZero();
    assertThat(registry.get("incumbent.lock.expired").counter().count()).isOne();
  }

  @Test
  void registersOneGaugeForTheProblemsOfAGroup() {
    try (Incumbent incumbent = Incumbent.connect("jdbc:h2:mem:stripes;DB_CLOSE_DELAY=-1");
        IncumbentMetrics elections = new IncumbentMetrics(incumbent)) {
      elections.bindTo(registry);
      List<WorkProblem> problems =
          IntStream.range(0, 256)
              .mapToObj(n -> new WorkProblem(WorkProblem.Kind.SLOW, "orders/lock/" + n, "waits"))
              .toList();
      var _ = CoordinatorWiring.of(incumbent.coordinator()).reportProblems(() -> problems);

      assertThat(registry.get(IncumbentMetrics.PROBLEMS).tag("problem", "slow").gauge().value())
          .isOne();
      assertThat(registry.get(IncumbentMetrics.WORK_PROBLEM).gauges())
          .extracting(it -> it.getId().getTag("name"))
          .containsExactly("orders/lock/*");
    }
  }

  @Test
  @Tag("ci")
  void timesTheOldestBodyWhileItIsStillRunning() throws Exception {
    metrics.bindTo(registry);
    metrics.acquired("orders", Duration.ZERO);
    long startNanos = System.nanoTime();
    TimeGauge longest = registry.get("incumbent.lock.held.longest").timeGauge();
    Runnable shortCall =
        () -> {
          metrics.acquired("orders", Duration.ZERO);
          metrics.released("orders", Duration.ZERO, false);
        };
    Thread other = new Thread(shortCall);
    other.start();
    other.join();
    shortCall.run();

    double elapsedNanos = (double) (System.nanoTime() - startNanos);
    assertThat(longest.value(TimeUnit.NANOSECONDS)).isGreaterThanOrEqualTo(elapsedNanos);
    assertThat(held()).isOne();
    metrics.released("orders", WAIT, false);
    assertThat(longest.value()).isZero();
  }

  @Test
  void hasTheMetersThatTheShippedAlertsRead() throws Exception {
    metrics.bindTo(registry);
    metrics.timedOut("orders", WAIT);
    String rules =
        Files.readString(Path.of("../../apps/cli/src/dist/prometheus/candidates.rules.yml"));

    assertThat(Pattern.compile("(incumbent_lock_\\w+)_(total|seconds)").matcher(rules).results())
        .isNotEmpty()
        .allSatisfy(it ->
            assertThat(registry.get(it.group(1).replace('_', '.')).meter())
                .isInstanceOf(it.group(2).equals("total") ? Counter.class : TimeGauge.class));
  }

  private double held() {
    return registry.get("incumbent.lock.held").tag("name", "orders").gauge().value();
  }
}
