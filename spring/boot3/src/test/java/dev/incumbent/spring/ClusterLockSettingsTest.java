package dev.incumbent.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.incumbent.Incumbent;
import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.election.ElectionName;
import dev.incumbent.election.ElectionView;
import dev.incumbent.election.Elections;
import dev.incumbent.election.Freshness;
import dev.incumbent.internal.Misuses;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Logger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.scheduling.annotation.Scheduled;

/** The lease and width of a {@link ClusterLock}, and its warning. */
class ClusterLockSettingsTest {
  private final ApplicationContextRunner runner =
      new ApplicationContextRunner()
          .withConfiguration(AutoConfigurations.of(IncumbentAutoConfiguration.class))
          .withPropertyValues(
              "incumbent.coordinator=jdbc:h2:mem:" + UUID.randomUUID() + ";DB_CLOSE_DELAY=-1",
              "lease=30s")
          .withBean(Orders.class);

  @Test
  void holdsAWideElectionWithItsLease() {
    runner.run(context -> {
      Elections elections = context.getBean(Incumbent.class).coordinator().elections();
      ElectionView held = context.getBean(Orders.class).pay(1, elections);
      assertThat(held.election().value()).matches("orders/lock/\\d{6}");
      assertThat(held.holder().orElseThrow().ttlMillis()).isEqualTo(30_000);
    });
  }

  @Test
  void failsTheStartIfTheLeaseWouldBeIgnored() {
    runner
        .withPropertyValues("incumbent.ttl=8s")
        .run(it ->
            assertThat(it)
                .getFailure()
                .hasMessageContainingAll("Orders.pay()", "would be ignored"));
  }

  @Test
  void warnsOfAScheduledMethodThatEveryReplicaRuns() {
    List<String> warnings = new CopyOnWriteArrayList<>();
    Logger logger = Logger.getLogger(ClusterLock.class.getName());
    logger.setFilter(it -> warnings.add(it.getMessage()));
    try {
      var beans = new DefaultListableBeanFactory();
      beans.registerSingleton("misuses", new Misuses(LeaderOnly.class.getPackageName()));
      var locks = new ClusterLockInterceptor(beans);
      Stream.of(Reports.class.getDeclaredMethods()).forEach(locks::register);
    } finally {
      logger.setFilter(null);
    }

    assertThat(warnings)
        .filteredOn(it -> it.contains("Reports."))
        .singleElement()
        .asString()
        .contains("Reports.everywhere()", "every replica", "@ClusterJob");
  }

  static class Orders {
    @ClusterLock(name = "orders", key = "#id", lease = "${lease}", wide = true, waitFor = "1m")
    public ElectionView pay(long id, Elections elections) {
      ElectionName election = CurrentLeadership.find().orElseThrow().election();
      return elections.find(election, Freshness.LINEARIZABLE).join().value().orElseThrow().view();
    }
  }

  abstract static class Reports {
    @Scheduled(cron = "@daily")
    @Scheduled(cron = "@hourly")
    @ClusterLock(name = "a")
    abstract void everywhere();

    @Scheduled(cron = "@daily")
    @LeaderOnly("reports")
    @ClusterLock(name = "a")
    abstract void onTheLeader();

    @ClusterLock(name = "a")
    abstract void onRequest();
  }
}
