package dev.incumbent.spring.internal.leader;

import dev.incumbent.election.EndReason;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.WorkProblem;
import dev.incumbent.election.WorkProblem.Kind;
import dev.incumbent.internal.RecentSuccesses;
import dev.incumbent.internal.leader.LeaderFramework.LeaderEvents;
import dev.incumbent.spring.LeadershipEnded;
import dev.incumbent.spring.LeadershipStarted;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.ApplicationListener;
import org.springframework.context.PayloadApplicationEvent;
import org.springframework.context.event.GenericApplicationListenerAdapter;
import org.springframework.context.support.AbstractApplicationContext;
import org.springframework.core.ResolvableType;

/**
 * Publishes {@link LeadershipStarted} and {@link LeadershipEnded}, and reports a listener that does
 * not return.
 *
 * <p>Threads: thread-safe.
 */
public final class LeadershipEvents implements LeaderEvents {
  private static final Pattern FRAMEWORK =
      Pattern.compile("(java|jdk|sun|org\\.springframework)\\..*");

  private record Publication(String election, String event, Thread thread, long startNanos) {}

  private final ApplicationEventPublisher publisher;
  private final Set<Publication> running = ConcurrentHashMap.newKeySet();

  public LeadershipEvents(ApplicationEventPublisher publisher) {
    this.publisher = publisher;
  }

  @Override
  public void started(String election, Leadership leadership) {
    publish(election, new LeadershipStarted(leadership));
  }

  @Override
  public void ended(String election, Leadership leadership, EndReason reason) {
    publish(election, new LeadershipEnded(leadership, reason));
  }

  private void publish(String election, Object event) {
    String type = event.getClass().getSimpleName();
    var publication = new Publication(election, type, Thread.currentThread(), System.nanoTime());
    running.add(publication);
    try {
      publisher.publishEvent(event);
    } finally {
      running.remove(publication);
    }
  }

  /** Whether a listener names one of the two events. One that accepts every event does not. */
  public static boolean hasListener(ApplicationEventPublisher publisher) {
    return publisher instanceof AbstractApplicationContext context
        && List.copyOf(context.getApplicationListeners()).stream()
            .filter(it -> !accepts(it, Void.class))
            .anyMatch(
                it -> accepts(it, LeadershipStarted.class) || accepts(it, LeadershipEnded.class));
  }

  private static boolean accepts(ApplicationListener<?> listener, Class<?> payload) {
    ResolvableType event =
        ResolvableType.forClassWithGenerics(PayloadApplicationEvent.class, payload);
    return new GenericApplicationListenerAdapter(listener).supportsEventType(event);
  }

  @Override
  public List<WorkProblem> problems(long nowNanos) {
    return running.stream()
        .filter(it -> RecentSuccesses.canBeSlow(Duration.ofNanos(nowNanos - it.startNanos())))
        .map(it -> new WorkProblem(Kind.SLOW, it.election(), describe(it)))
        .toList();
  }

  private static String describe(Publication it) {
    return "%s has been handling %s for over a minute on thread '%s', and the election's work waits for it. Check what that thread waits for."
        .formatted(
            findListener(it.thread()).orElse("A listener"), it.event(), it.thread().getName());
  }

  /** Spring does not expose the running listener. It is the first method that Spring has called. */
  private static Optional<String> findListener(Thread thread) {
    return Stream.of(thread.getStackTrace())
        .takeWhile(it -> !it.getClassName().equals(LeadershipEvents.class.getName()))
        .filter(it -> !FRAMEWORK.matcher(it.getClassName()).matches())
        .reduce((_, outer) -> outer)
        .map(it -> simpleName(it.getClassName()) + "." + it.getMethodName() + "()");
  }

  /** Without the suffix of a proxy or a lambda. */
  private static String simpleName(String type) {
    return type.replaceFirst("\\$\\$.*", "").replaceFirst(".*[.$](?=\\D)", "");
  }
}
