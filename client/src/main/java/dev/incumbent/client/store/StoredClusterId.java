package dev.incumbent.client.store;

import dev.incumbent.error.UnavailableException;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The cluster id of a store that keeps it under a key of its own, and repeats it in every record.
 * The first client stores a random id. If only that key is deleted, it is restored from a record. A
 * client never accepts another id than the first that it read.
 *
 * <p>Thread-safe.
 */
public final class StoredClusterId {
  private final BiFunction<String, String, RuntimeException> changed;
  private final Supplier<RuntimeException> deleted;
  private final Supplier<RuntimeException> contended;
  private volatile Optional<String> known = Optional.empty();
  private volatile boolean writes = true;

  /**
   * Takes the store's own errors.
   *
   * @param changed the key has the first id, but this client knows the second
   * @param deleted the key and all records are gone
   * @param contended the key could be neither created nor read
   */
  public StoredClusterId(
      BiFunction<String, String, RuntimeException> changed,
      Supplier<RuntimeException> deleted,
      Supplier<RuntimeException> contended) {
    this.changed = changed;
    this.deleted = deleted;
    this.contended = contended;
  }

  /** The error of a client that finds no id and may not create one. */
  public static UnavailableException missing() {
    return UnusedStore.failure(
        "no candidate has used this store yet. Check the URI, or start the application");
  }

  /** Makes {@link #verify} neither create nor restore the key. */
  public void disableSetup() {
    writes = false;
  }

  /** Returns the id, or empty until {@link #verify} has succeeded. */
  public Optional<String> known() {
    return known;
  }

  /**
   * Reads the id, and restores or creates its key if that is missing.
   *
   * @param ofRecords reads the id of any record
   * @param create writes the key, or returns false if it exists
   */
  public String verify(
      Supplier<Optional<String>> read,
      Supplier<Optional<String>> ofRecords,
      Predicate<String> create) {
    Optional<String> stored = read.get();
    if (stored.isPresent()) {
      return remember(stored.get());
    }
    Optional<String> restored = ofRecords.get();
    if (restored.isEmpty() && known.isPresent()) {
      throw deleted.get();
    }
    if (!writes) {
      return remember(restored.orElseThrow(StoredClusterId::missing));
    }
    String id = restored.orElseGet(() -> UUID.randomUUID().toString());
    return remember(create.test(id) ? id : read.get().orElseThrow(contended));
  }

  private synchronized String remember(String found) {
    if (!known.orElse(found).equals(found)) {
      throw changed.apply(found, known.orElseThrow());
    }
    known = Optional.of(found);
    return found;
  }
}
