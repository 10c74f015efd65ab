package dev.incumbent.micrometer;

import dev.incumbent.election.internal.lineage.Lineage;
import io.micrometer.context.ThreadLocalAccessor;
import org.jetbrains.annotations.ApiStatus;
import org.jspecify.annotations.Nullable;

/**
 * Carries a {@link Lineage} wherever the application uses Micrometer's context propagation, which
 * loads this class as a service.
 *
 * <p>Threads: thread-safe.
 */
@ApiStatus.Internal
public final class LineageAccessor implements ThreadLocalAccessor<Lineage> {
  @Override
  public Object key() {
    return "dev.incumbent.lineage";
  }

  @Override
  public @Nullable Lineage getValue() {
    Lineage lineage = Lineage.capture();
    return lineage.isEmpty() ? null : lineage;
  }

  /**
   * A decorator can take a periodic task's snapshot once, when it is scheduled. That must not undo
   * the scheduler's renewal. Nothing is renewed here, because a step may belong to a one-off task.
   */
  @Override
  public void setValue(Lineage lineage) {
    Lineage own = Lineage.current();
    boolean isRenewed = own.isRenewalOf(lineage) && !OpenScopes.has(Step.class);
    OpenScopes.push(new Step((isRenewed ? own : lineage).enter()));
  }

  /**
   * Hides the lineage of another pipeline. A task that subscribes without capturing its context
   * keeps its own.
   */
  @Override
  public void setValue() {
    OpenScopes.push(OpenScopes.has(Step.class) ? Lineage.NONE.set() : () -> {});
  }

  @Override
  public void restore(Lineage previous) {
    restore();
  }

  @Override
  public void restore() {
    OpenScopes.closeLast();
  }

  private record Step(Lineage.Scope scope) implements Lineage.Scope {
    @Override
    public void close() {
      scope.close();
    }
  }
}
