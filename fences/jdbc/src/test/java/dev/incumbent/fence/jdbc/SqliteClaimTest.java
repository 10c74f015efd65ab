package dev.incumbent.fence.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.error.LeadershipLostException;
import dev.incumbent.fence.jdbc.internal.claims.HolderEviction;
import dev.incumbent.fencing.Claim;
import dev.incumbent.fencing.FencingToken;
import java.io.OutputStream;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Handler;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import java.util.logging.StreamHandler;
import javax.sql.DataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("sqlite")
final class SqliteClaimTest extends ClaimContract {
  @Override
  Database database() {
    return SqliteDatabase.WRITE_AHEAD_LOG;
  }

  /** Nothing can end another process's transaction: the claim waits as long as it may. */
  @Test
  void namesTheWriterThatItWaitedFor() throws Exception {
    Scene scene = Scene.claimed(database(), 5);
    List<String> warnings = new CopyOnWriteArrayList<>();
    Logger log = Logger.getLogger(HolderEviction.class.getName());
    Handler handler = new StreamHandler(OutputStream.nullOutputStream(), new SimpleFormatter());
    handler.setFilter(
        it -> it.getMessage().contains(scene.scope()) && warnings.add(it.getMessage()));
    log.addHandler(handler);
    try (Connection holder = scene.openTransactionOfToken5()) {
      assertThatThrownBy(() -> scene.fence().claim(claimWithOneSecond()))
          .isInstanceOf(LeadershipLostException.class)
          .hasMessageContaining("stops only when its process exits");
      scene.write(holder, "unharmed", 5);
      holder.commit();
    } finally {
      log.removeHandler(handler);
    }
    assertThat(warnings).as("waiting for another writer is normal on SQLite").isEmpty();
    assertThat(scene.ledger()).containsExactly("unharmed");
    assertThat(scene.fenceToken()).isEqualTo(5);
  }

  /** A second thread could connect after the claim has returned, and create a deleted file. */
  @Test
  void connectsFromOneThreadWhileItWaits() throws Exception {
    Scene scene = Scene.claimed(database(), 5);
    DataSource real = database().dataSource();
    Set<Thread> connecting = ConcurrentHashMap.newKeySet();
    InvocationHandler recording =
        (_, method, args) -> {
          if (method.getName().equals("getConnection")) {
            connecting.add(Thread.currentThread());
          }
          return method.invoke(real, args);
        };
    DataSource source =
        (DataSource)
            Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {DataSource.class}, recording);
    JdbcFence fence = JdbcFence.of(source, scene.scope(), "ledger");
    try (Connection holder = scene.openTransactionOfToken5()) {
      assertThatThrownBy(() -> fence.claim(claimWithOneSecond()))
          .isInstanceOf(LeadershipLostException.class);
      holder.rollback();
    }
    assertThat(connecting).hasSizeLessThan(2);
  }

  private static Claim claimWithOneSecond() {
    long end = System.nanoTime() + Duration.ofSeconds(1).toNanos();
    return new Claim(
        Scene.SPACE,
        new FencingToken(6),
        Scene.grant(6),
        () -> Duration.ofNanos(Math.max(0, end - System.nanoTime())));
  }
}
