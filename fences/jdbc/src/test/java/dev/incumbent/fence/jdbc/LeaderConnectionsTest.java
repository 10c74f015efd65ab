package dev.incumbent.fence.jdbc;

import static org.assertj.core.api.Assertions.assertThatNoException;

import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.election.Leadership;
import dev.incumbent.fence.jdbc.internal.connections.ConnectionLoan;
import dev.incumbent.fence.jdbc.internal.connections.LeaderConnections;
import dev.incumbent.fence.jdbc.internal.drivers.DriverProxy;
import dev.incumbent.testing.Await;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.Statement;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("h2")
final class LeaderConnectionsTest {
  private final CountDownLatch answered = new CountDownLatch(1);

  @Test
  void closesAConnectionWhoseCancellationIsNotAnswered() throws Exception {
    Leadership leadership = new TestLeadership(Scene.writer(5));
    LeaderConnections connections = LeaderConnections.track(leadership);
    try (Connection driver = DriverManager.getConnection("jdbc:h2:mem:")) {
      Connection deaf = withBlockingCancel(Connection.class, driver);
      Callable<Statement> work =
          () ->
              LeaderConnections.register(
                      deaf, new ConnectionLoan(deaf), null, it -> it.forEach(this::cancel))
                  .createStatement();
      FutureTask<Statement> worker =
          new FutureTask<>(() -> CurrentLeadership.call(leadership, work));
      new Thread(worker).start();
      Statement statement = worker.get();

      new Thread(connections::abort).start();

      Await.until("the connection is closed", driver::isClosed);
      statement.close();
    } finally {
      answered.countDown();
    }
  }

  private void cancel(Statement statement) {
    assertThatNoException().isThrownBy(statement::cancel);
  }

  private <T> T withBlockingCancel(Class<T> kind, T target) {
    return DriverProxy.before(
        kind,
        target,
        (_, method, args) -> {
          if (method.getName().equals("cancel")) {
            answered.await();
          }
          Object answer = DriverProxy.pass(target, method, args);
          return answer instanceof Statement it ? withBlockingCancel(Statement.class, it) : answer;
        });
  }
}
