package dev.incumbent.micrometer;

import dev.incumbent.election.internal.lineage.Lineage;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * The scopes that the accessors have opened on a thread. They share one stack, because their scopes
 * must close in reverse order, whichever accessor is restored first.
 */
final class OpenScopes {
  private static final ThreadLocal<@Nullable Deque<Lineage.Scope>> OPEN = new ThreadLocal<>();

  private OpenScopes() {}

  static boolean has(Class<?> kind) {
    Deque<Lineage.Scope> open = OPEN.get();
    return open != null && open.stream().anyMatch(kind::isInstance);
  }

  static void push(Lineage.Scope scope) {
    Deque<Lineage.Scope> open = OPEN.get();
    if (open == null) {
      open = new ArrayDeque<>(2);
      OPEN.set(open);
    }
    open.push(scope);
  }

  static void closeLast() {
    Deque<Lineage.Scope> open = OPEN.get();
    if (open != null) {
      open.pop().close();
      if (open.isEmpty()) {
        OPEN.remove();
      }
    }
  }
}
