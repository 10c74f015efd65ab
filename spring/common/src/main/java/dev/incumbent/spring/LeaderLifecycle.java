package dev.incumbent.spring;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.context.Lifecycle;

/**
 * Runs a {@link Lifecycle} only while this replica leads an election. Declare it as a bean, and
 * turn the component's auto-startup off.
 *
 * <pre>{@code
 * @Bean
 * LeaderLifecycle ordersOnLeader(KafkaListenerEndpointRegistry registry) {
 *   return LeaderLifecycle.of("orders", () -> registry.getListenerContainer("orders"));
 * }
 * }</pre>
 *
 * <p>Guarantees: the component starts after the fences are claimed (<a
 * href="{@docRoot}/guarantees.html#S-4">S-4</a>). It is stopped at the stop signal, and the release
 * waits for that (S-5). If it fails to start or stops by itself, the replica reports that, releases
 * the election and rejoins it after a backoff (L-6). A Kafka, JMS or RabbitMQ listener container
 * and a Spring Integration poller are fenced. A message whose write a fence rejects is not
 * acknowledged, even if the listener catches the exception. A Kafka {@code ContainerGroup} is bound
 * through its containers. Any other kind of Spring's listener containers fails the start.
 *
 * <p>Not guaranteed: fencing of the threads that any other component creates itself. Its {@code
 * start()} and {@code stop()} run under the leadership, so it can use {@link
 * dev.incumbent.election.Leadership#executor}.
 *
 * <p>A component has failed if {@code start()} throws, if it is not running for 5 s, or if the same
 * Kafka record is rejected for 10 s; the next leader receives that record. A Kafka listener that
 * returns futures fails at the first rejection. If {@code stop()} throws, the call is repeated
 * every 5 s while the component is running. A replica rejoins only when its component has stopped.
 *
 * <p>At shutdown, components stop before the web server and the other beans. A component that other
 * code starts on a standby is stopped again within a second.
 *
 * <p>Threads: immutable. Each component is started and stopped on a thread of its own. Once the
 * replica campaigns, a non-daemon thread keeps the JVM alive until the context closes.
 *
 * <p><b>Kafka.</b> With {@code RetryableTopic}, the retry and dead-letter containers are bound
 * along with the listener's. After a crash, the successor consumes once the old consumer's {@code
 * session.timeout.ms} has passed. With {@code group.protocol=consumer}, set the group's {@code
 * consumer.session.timeout.ms} on the broker instead.
 */
public final class LeaderLifecycle {
  private static final Duration DEFAULT_STOP_TIMEOUT = Duration.ofSeconds(30);

  final String election;
  final Supplier<? extends @Nullable Lifecycle> component;
  final Duration stopTimeout;
  final List<String> fences;

  private LeaderLifecycle(
      String election,
      Supplier<? extends @Nullable Lifecycle> component,
      Duration stopTimeout,
      List<String> fences) {
    this.election = Objects.requireNonNull(election, "election");
    this.component = Objects.requireNonNull(component, "component");
    this.stopTimeout = stopTimeout;
    this.fences = fences;
  }

  /** Binds a component to an election, whose name can contain property placeholders. */
  public static LeaderLifecycle of(String election, Lifecycle component) {
    Objects.requireNonNull(component, "component");
    return of(election, () -> component);
  }

  /**
   * Binds a component that does not exist yet, such as the container of a {@code @KafkaListener}.
   * The supplier is called once, after all singletons have been created.
   */
  public static LeaderLifecycle of(
      String election, Supplier<? extends @Nullable Lifecycle> component) {
    return new LeaderLifecycle(election, component, DEFAULT_STOP_TIMEOUT, List.of());
  }

  /**
   * Sets how long the component may take to stop; 30 s by default. After that, the leadership is
   * abandoned: its writes are rejected, and another replica takes over when the lease expires.
   *
   * @throws IllegalArgumentException unless it is between 1 ms and 1 day
   */
  public LeaderLifecycle stopTimeout(Duration timeout) {
    if (timeout.compareTo(Duration.ofMillis(1)) < 0 || timeout.compareTo(Duration.ofDays(1)) > 0) {
      throw new IllegalArgumentException("stopTimeout is " + timeout + ": expected 1 ms to 1 day");
    }
    return new LeaderLifecycle(election, component, timeout, fences);
  }

  /** Names further fence beans, like {@link LeaderOnly#fences}. */
  public LeaderLifecycle fences(String... beanNames) {
    return new LeaderLifecycle(election, component, stopTimeout, List.of(beanNames));
  }
}
