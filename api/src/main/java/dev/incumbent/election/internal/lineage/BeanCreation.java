package dev.incumbent.election.internal.lineage;

import dev.incumbent.election.Leadership;
import dev.incumbent.fencing.GrantId;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps what a lazy singleton starts from belonging to the work that happens to use the bean first
 * (S-3). It reads the stack, because no container reports both ends of every creation.
 *
 * <p>Threads: thread-safe.
 */
public final class BeanCreation {
  /**
   * Spring's and Quarkus' classes that create the beans which the application shares. A factory
   * bean's product counts as one, because it is by default.
   */
  static final Set<String> SINGLETONS =
      Set.of(
          "org.springframework.beans.factory.support.DefaultSingletonBeanRegistry",
          "org.springframework.beans.factory.support.FactoryBeanRegistrySupport",
          "io.quarkus.arc.impl.AbstractSharedContext");

  /** Cheaper, for the question that each task asks. */
  private static final StackWalker CLASSES =
      StackWalker.getInstance(StackWalker.Option.DROP_METHOD_INFO);

  private BeanCreation() {}

  /** Returns the leadership that an executor propagates to a task that is submitted now. */
  public static Optional<Leadership> findPropagated() {
    return Optional.ofNullable(LeadershipFrame.innermost())
        .map(LeadershipFrame::leadership)
        .filter(it ->
            findEntered(SINGLETONS, LineageScope.innermost())
                .map(entered -> entered.contains(it.grant()))
                .orElse(true));
  }

  /** Drops the leaderships that were entered before this class began to create a bean. */
  public static Lineage forget(Lineage work, Class<?> creator) {
    return forget(work, Set.of(creator.getName()), LineageScope.innermost());
  }

  static Lineage forget(Lineage work, Set<String> creators, @Nullable LineageScope scope) {
    return findEntered(creators, scope)
        .map(entered -> work.transform(all -> all.filter(it -> entered.contains(it.grant()))))
        .orElse(work);
  }

  /** Returns what the thread has entered since its latest creation began; empty outside one. */
  private static Optional<List<GrantId>> findEntered(
      Set<String> creators, @Nullable LineageScope scope) {
    if (CLASSES.walk(all -> all.noneMatch(it -> creators.contains(it.getClassName())))) {
      return Optional.empty();
    }
    long calls =
        StackWalker.getInstance()
            .walk(all ->
                all.takeWhile(it -> !creators.contains(it.getClassName()))
                    .filter(LeadershipScope::isEntering)
                    .count());
    return Optional.of(
        Stream.ofNullable(scope)
            .flatMap(LineageScope::stack)
            .filter(it -> !it.entered.isEmpty())
            .limit(calls)
            .flatMap(it -> it.entered.stream().map(Leadership::grant))
            .toList());
  }
}
