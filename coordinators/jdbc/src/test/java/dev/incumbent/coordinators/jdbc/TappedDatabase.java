package dev.incumbent.coordinators.jdbc;

import dev.incumbent.testing.Await;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.DriverManager;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import javax.sql.DataSource;

/** A data source for a real database that records its prepared statements, and can hold one up. */
final class TappedDatabase {
  /** Holds up one statement before it is sent. */
  record Hold(Predicate<String> statement, CountDownLatch reached, CountDownLatch released)
      implements AutoCloseable {
    @Override
    public void close() {
      released.countDown();
    }
  }

  private final String url;
  private final List<String> statements = new CopyOnWriteArrayList<>();
  private final AtomicReference<Hold> next = new AtomicReference<>();

  TappedDatabase(String url) {
    this.url = url;
  }

  JdbcLeaseStore open(Duration callTimeout) {
    DataSource source = proxy(DataSource.class, (_, _, _) -> connect());
    JdbcAddress address = JdbcAddress.of(source, Optional.empty());
    return new JdbcLeaseStore(
        address, new StoreTimeouts(callTimeout), address.dialect().capabilities());
  }

  /** Makes a call, and returns once its first statement is held up. */
  Hold hold(Runnable call) throws InterruptedException {
    statements.clear();
    Hold hold = holdNext(_ -> true);
    call.run();
    Await.until(hold.reached());
    return hold;
  }

  /** Holds up the next statement that matches. */
  Hold holdNext(Predicate<String> statement) {
    Hold hold = new Hold(statement, new CountDownLatch(1), new CountDownLatch(1));
    next.set(hold);
    return hold;
  }

  /** How many statements contained the text, since the last one that was held up and with it. */
  long count(String text) {
    return statements.stream().filter(it -> it.contains(text)).count();
  }

  private Connection connect() throws Exception {
    Connection real = DriverManager.getConnection(url);
    return proxy(
        Connection.class,
        (self, method, arguments) -> {
          if (method.getName().equals("equals")) {
            return self == arguments[0];
          }
          if (method.getName().equals("prepareStatement")) {
            preparing((String) arguments[0]);
          }
          try {
            return method.invoke(real, arguments);
          } catch (InvocationTargetException e) {
            throw e.getCause();
          }
        });
  }

  private void preparing(String sql) throws InterruptedException {
    statements.add(sql);
    Hold hold = next.get();
    if (hold != null && hold.statement().test(sql) && next.compareAndSet(hold, null)) {
      hold.reached().countDown();
      Await.until(hold.released());
    }
  }

  private static <T> T proxy(Class<T> type, InvocationHandler handler) {
    return type.cast(
        Proxy.newProxyInstance(
            TappedDatabase.class.getClassLoader(), new Class<?>[] {type}, handler));
  }
}
