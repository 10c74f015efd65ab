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

  @Override
  public void setValue(Lineage lineage) {
    OpenScopes.push(new Step(lineage.enter()));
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
