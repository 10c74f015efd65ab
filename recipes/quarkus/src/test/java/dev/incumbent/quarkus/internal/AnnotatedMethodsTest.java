package dev.incumbent.quarkus.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.incumbent.jobs.JobRun;
import dev.incumbent.quarkus.ClusterJob;
import dev.incumbent.quarkus.ClusterLock;
import dev.incumbent.quarkus.LeaderOnly;
import dev.incumbent.quarkus.LockKey;
import jakarta.enterprise.event.Observes;
import jakarta.transaction.Transactional;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.reflect.Method;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** What needs no application. The suite {@code frameworks} has the other tests. */
final class AnnotatedMethodsTest {
  @Test
  void rejectsAnAnnotationThatAnOverrideDrops() {
    assertThatThrownBy(() -> AnnotatedMethods.find(Implementation.class))
        .hasMessage(
            "@ClusterLock on Port.pay(): Implementation.pay() overrides it, and does not inherit the annotation. Repeat it there.");
  }

  @Test
  void rejectsAFutureAndAKeyWithoutALock() {
    assertThatThrownBy(() -> AnnotatedMethods.find(Later.class))
        .hasMessageContaining("can continue after it returns");
    assertThatThrownBy(() -> AnnotatedMethods.find(Unlocked.class))
        .hasMessageContaining("Add @ClusterLock");
  }

  @Test
  void rejectsADefaultMethodBecauseItWouldRunOnEveryReplica() {
    assertThatThrownBy(() -> AnnotatedMethods.find(Defaulted.class))
        .hasMessageContaining("default method");
  }

  @Test
  void rejectsAMessageListenerWithoutBroadcast() {
    assertThatThrownBy(() -> AnnotatedMethods.find(Orders.class))
        .hasMessageContainingAll("Orders.on()", "drop them", "broadcast = true");
  }

  @Test
  void recognizesAnObserverWhichAnotherElectionsWorkMaySkip() {
    assertThat(AnnotatedMethods.find(Prices.class))
        .filteredOn(LeaderInterceptor::isObserver)
        .extracting(Method::getName)
        .containsExactly("observe");
  }

  /** It is recognized by its simple name. */
  @Retention(RetentionPolicy.RUNTIME)
  @interface Incoming {}

  static class Orders {
    @Incoming
    @LeaderOnly("orders")
    void on(String order) {}
  }

  static class Prices {
    @Incoming
    @LeaderOnly(value = "prices", broadcast = true)
    void on(String price) {}

    @LeaderOnly("prices")
    void observe(@Observes String event) {}

    @LeaderOnly("prices")
    void book() {}
  }

  @Test
  void findsEachMethodOnceDespiteItsBridges() {
    assertThat(AnnotatedMethods.find(Bridged.class))
        .extracting(it -> it.getName() + List.of(it.getParameterTypes()).size())
        .containsExactlyInAnyOrder("accept1", "inherited0");
  }

  @Test
  void acceptsOneKeyOfAStableType() {
    assertThat(LockMethods.keyIndex(method("none"))).isEqualTo(-1);
    assertThat(LockMethods.keyIndex(method("second"))).isOne();
    assertThatThrownBy(() -> LockMethods.keyIndex(method("two"))).hasMessageContaining("several");
    assertThatThrownBy(() -> LockMethods.keyIndex(method("instant")))
        .hasMessageContaining("Instant cannot be a key");
  }

  @Test
  void takesAJobsTransactionFromTheMethodBeforeTheClass() {
    assertThat(JobMethods.isTransactional(Signatures.class, method("none"))).isTrue();
    assertThat(JobMethods.isTransactional(Object.class, method("none"))).isFalse();
    assertThat(JobMethods.isTransactional(Signatures.class, method("second"))).isFalse();
    assertThatThrownBy(() -> JobMethods.isTransactional(Signatures.class, method("two")))
        .hasMessageContaining("MANDATORY");
  }

  private static Method method(String name) {
    return Stream.of(Signatures.class.getMethods())
        .filter(it -> it.getName().equals(name))
        .findAny()
        .orElseThrow();
  }

  @Transactional
  interface Signatures {
    void none(long id);

    @Transactional(Transactional.TxType.SUPPORTS)
    void second(Instant time, @LockKey List<UUID> ids);

    @Transactional(Transactional.TxType.MANDATORY)
    void two(@LockKey String tenant, @LockKey long id);

    void instant(@LockKey Instant time);
  }

  interface Port {
    @ClusterLock(name = "orders")
    void pay();
  }

  static final class Implementation implements Port {
    @Override
    public void pay() {}
  }

  interface Relay {
    @LeaderOnly("relay")
    default void relay() {}
  }

  static final class Defaulted implements Relay {}

  interface Later {
    @LeaderOnly("relay")
    CompletableFuture<Void> relay();
  }

  interface Unlocked {
    void pay(@LockKey long id);
  }

  static class Hidden {
    @ClusterJob(name = "inherited", cron = "-")
    public void inherited() {}
  }

  public static final class Bridged extends Hidden implements Consumer<JobRun> {
    @Override
    @ClusterJob(name = "generic", cron = "-")
    public void accept(JobRun run) {}
  }
}
