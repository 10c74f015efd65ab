package dev.incumbent.fence.jdbc.internal.connections;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.fence.jdbc.internal.dialects.DialectSource;
import dev.incumbent.threads.internal.ThreadStarts;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.util.Optional;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;
import org.springframework.jdbc.datasource.SingleConnectionDataSource;

/** HikariCP starts threads to open and to close connections, which fails in a shortage. */
final class BorrowedConnectionTest {
  private static final String NO_THREAD = "unable to create native thread";

  @Test
  void reportsAPoolWithoutThreadsAsAnErrorThatIsRetried() {
    DataSource pool =
        proxy(
            DataSource.class,
            (_, _, _) -> {
              throw new OutOfMemoryError(NO_THREAD);
            });

    assertThatThrownBy(
            () -> BorrowedConnection.forStatements(pool, new DialectSource(Optional.empty()), 0))
        .isInstanceOf(SQLException.class)
        .hasMessageContaining(NO_THREAD);
  }

  @Test
  void commitDoesNotLookFailedIfThePoolCannotCloseTheConnection() throws Exception {
    try (Connection real = DriverManager.getConnection("jdbc:h2:mem:")) {
      Connection lent =
          proxy(
              Connection.class,
              (_, method, args) -> {
                if (method.getName().equals("close")) {
                  throw new OutOfMemoryError(NO_THREAD);
                }
                return method.invoke(real, args);
              });
      DataSource pool = new SingleConnectionDataSource(lent, false);
      var connection = BorrowedConnection.forTransaction(FencedDataSource.of(pool), 0);
      connection.commit();

      assertThat(ThreadStarts.tries(connection::close)).isTrue();
    }
  }

  private static <T> T proxy(Class<T> type, InvocationHandler handler) {
    ClassLoader loader = BorrowedConnectionTest.class.getClassLoader();
    return type.cast(Proxy.newProxyInstance(loader, new Class<?>[] {type}, handler));
  }
}
