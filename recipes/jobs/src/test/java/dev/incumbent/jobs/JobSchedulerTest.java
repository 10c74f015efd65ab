package dev.incumbent.jobs;

import dev.incumbent.Incumbent;
import dev.incumbent.election.Coordinator;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.spi.ClientConfig;
import dev.incumbent.spi.Coordinators;
import dev.incumbent.testing.Await;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Test;

final class JobSchedulerTest {
  private final CountDownLatch failed = new CountDownLatch(1);

  @Test
  void keepsPollingAfterAnOutOfMemoryError() throws Exception {
    JdbcDataSource database = new JdbcDataSource();
    database.setURL("jdbc:h2:mem:" + UUID.randomUUID());
    CountDownLatch ran = new CountDownLatch(1);
    Connection keepsDatabase = database.getConnection();
    try (keepsDatabase;
        Incumbent incumbent = Incumbent.connect(this::failingOnce);
        Jobs jobs = Jobs.builder(incumbent, FencedDataSource.of(database)).build()) {
      jobs.schedule(JobDefinition.onRequest("report"), _ -> ran.countDown());
      Await.until(failed);

      jobs.runNow("report");

      Await.until(ran);
    }
  }

  private Coordinator failingOnce(ClientConfig config) {
    Coordinator real = Coordinators.connect("mem:" + UUID.randomUUID(), config);
    InvocationHandler calls =
        (_, method, arguments) -> {
          if (method.getName().equals("health")
              && Thread.currentThread().getName().equals("incumbent-jobs")
              && failed.getCount() > 0) {
            failed.countDown();
            throw new OutOfMemoryError("injected");
          }
          return method.invoke(real, arguments);
        };
    Class<?>[] types = {Coordinator.class};
    return (Coordinator) Proxy.newProxyInstance(getClass().getClassLoader(), types, calls);
  }
}
