package dev.incumbent.store.internal;

import dev.incumbent.election.ElectionName;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Lists a store's keys without the foreign ones that no election can have as its name. */
public final class ListedNames {
  /** Returns the next keys, in order. */
  @FunctionalInterface
  public interface Keys<E extends Exception> {
    List<String> after(String key, int limit) throws E;
  }

  private ListedNames() {}

  /** Empty if the key is not a valid name. */
  public static Optional<ElectionName> parse(String key) {
    try {
      return Optional.of(new ElectionName(key));
    } catch (IllegalArgumentException _) {
      return Optional.empty();
    }
  }

  /** Replaces the keys that it skips with later ones, because a short page ends a listing. */
  public static <E extends Exception> List<ElectionName> page(String after, int limit, Keys<E> keys)
      throws E {
    List<ElectionName> names = new ArrayList<>();
    String last = after;
    while (true) {
      int wanted = limit - names.size();
      List<String> found = keys.after(last, wanted);
      found.forEach(it -> parse(it).ifPresent(names::add));
      if (found.size() < wanted || names.size() >= limit) {
        return names;
      }
      last = found.getLast();
    }
  }
}
