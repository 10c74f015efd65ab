package dev.incumbent.lab.database;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.zaxxer.hikari.HikariDataSource;
import dev.incumbent.lab.harness.StdinCommands;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.UUID;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.springframework.boot.actuate.health.HealthEndpoint;
import org.springframework.context.ApplicationContext;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Runs inside a replica. Every second it prints the health and places an order, and it takes
 * commands on stdin.
 */
final class ShopControl {
  static final ObjectMapper JSON = new ObjectMapper();

  private static final int REQUESTS = 20;

  private final HealthEndpoint health;
  private final HikariDataSource pool;
  private final Orders orders;
  private CountDownLatch released = new CountDownLatch(0);
  private volatile boolean isOpen = true;
  private volatile long orderNanos = System.nanoTime();

  ShopControl(ApplicationContext application) throws SQLException {
    health = application.getBean(HealthEndpoint.class);
    pool = application.getBean(DataSource.class).unwrap(HikariDataSource.class);
    orders = application.getBean(Orders.class);
  }

  static void print(String kind, Object value) {
    System.out.println(kind + " " + JSON.valueToTree(value));
  }

  static void printAfterCommit(String kind, Object value) {
    if (TransactionSynchronizationManager.isActualTransactionActive()) {
      TransactionSynchronizationManager.registerSynchronization(
          new TransactionSynchronization() {
            @Override
            public void afterCommit() {
              print(kind, value);
            }
          });
    } else {
      print(kind, value);
    }
  }

  void serve() throws InterruptedException {
    Thread.Builder callers = Thread.ofPlatform().name("orders").daemon();
    Thread caller = callers.start(this::placeOrders);
    StdinCommands.readBeside(System.in, this::execute, () -> Runtime.getRuntime().halt(0));
    while (true) {
      print("health", health.healthForPath("incumbent"));
      Thread.sleep(1_000);
      if (cannotBegin(caller)) {
        print("no-order", "its transaction did not start");
        orderNanos = System.nanoTime();
        caller = callers.start(this::placeOrders);
      }
    }
  }

  /**
   * On MariaDB, the start of a transaction is a round trip that precedes the request's timeout. A
   * black hole never answers it, with or without Incumbent. A call that hangs later fails the run.
   */
  private boolean cannotBegin(Thread caller) {
    return System.nanoTime() - orderNanos > Duration.ofMinutes(1).toNanos()
        && Stream.of(caller.getStackTrace()).anyMatch(it -> it.getMethodName().equals("doBegin"));
  }

  /** Every fourth order rolls back. */
  private void placeOrders() {
    for (int i = 1; isOpen && !pool.isClosed(); i++) {
      try {
        Thread.sleep(1_000);
        orderNanos = System.nanoTime();
        orders.place(UUID.randomUUID().toString(), i % 4 != 0);
      } catch (RuntimeException e) {
        print("no-order", e.toString());
      } catch (InterruptedException _) {
        return;
      }
    }
    print("closed", "");
  }

  private void execute(String[] command) {
    switch (command[0]) {
      case "user" -> {
        pool.getHikariConfigMXBean().setUsername(command[1]);
        pool.getHikariPoolMXBean().softEvictConnections();
      }
      case "exhaust" -> {
        CountDownLatch end = new CountDownLatch(1);
        released = end;
        for (int i = 0; i < REQUESTS; i++) {
          new Thread(() -> holdConnection(end), "slow-request").start();
        }
      }
      case "close" -> isOpen = false;
      case "thread" -> startThread();
      case "release" -> released.countDown();
      default -> throw StdinCommands.unknown(command[0]);
    }
  }

  private static void startThread() {
    try {
      new Thread(() -> {}).start();
    } catch (OutOfMemoryError e) {
      print("no-thread", e.getMessage());
    }
  }

  private void holdConnection(CountDownLatch end) {
    while (end.getCount() > 0 && !pool.isClosed()) {
      try (Connection connection = pool.getConnection()) {
        end.await();
        Database.execute(connection, "SELECT 1");
      } catch (SQLException _) {
        // The request has failed, and the next one arrives.
      } catch (InterruptedException _) {
        return;
      }
    }
  }
}
