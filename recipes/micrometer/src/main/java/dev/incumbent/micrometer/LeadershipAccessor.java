package dev.incumbent.micrometer;

import dev.incumbent.election.CurrentLeadership;
import dev.incumbent.election.Leadership;
import dev.incumbent.election.internal.lineage.BeanCreation;
import io.micrometer.context.ContextRegistry;
import io.micrometer.context.ThreadLocalAccessor;
import org.jspecify.annotations.Nullable;

/**
 * Carries the {@link CurrentLeadership} through Micrometer's context propagation, and so through
 * Reactor's operators. It requires {@code io.micrometer:context-propagation}, and has no effect
 * until you {@link #register} it. You need it only if the operators must find the leadership: their
 * commits are checked without it.
 *
 * <p>Not guaranteed: that the release waits for the other threads (S-5).
 *
 * <p>Threads: thread-safe.
 */
public final class LeadershipAccessor implements ThreadLocalAccessor<Leadership> {
  /** The key of the leadership in a snapshot, or in Reactor's {@code Context}. */
  public static final String KEY = "dev.incumbent.leadership";

  /** Registers an accessor with the global {@link ContextRegistry}. Idempotent. */
  public static void register() {
    ContextRegistry.getInstance().registerThreadLocalAccessor(new LeadershipAccessor());
  }

  @Override
  public Object key() {
    return KEY;
  }

  @Override
  public @Nullable Leadership getValue() {
    return BeanCreation.findPropagated().orElse(null);
  }

  @Override
  public void setValue(Leadership leadership) {
    open(leadership);
  }

  @Override
  public void setValue() {
    open(null);
  }

  private static void open(@Nullable Leadership leadership) {
    // Setting the previous value again would lose the leaderships outside it.
    OpenScopes.push(CurrentLeadership.propagate(leadership)::close);
  }

  @Override
  public void restore(Leadership previous) {
    restore();
  }

  @Override
  public void restore() {
    OpenScopes.closeLast();
  }
}
