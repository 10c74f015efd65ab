package dev.incumbent.election;

import dev.incumbent.codec.Bytes;
import dev.incumbent.fencing.Fence;
import dev.incumbent.fencing.FencingToken;
import dev.incumbent.fencing.GrantId;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;

/**
 * The coordinator's own fenced key-value store, for small values that only an election's current
 * leader may write. All keys of an election form one scope, and the grant itself acts as the claim.
 *
 * <p>Guarantees: <a href="{@docRoot}/guarantees.html#S-3">S-3</a>, S-8, S-9, S-10. A key belongs to
 * the election that first wrote it, and a write from another election is {@code REJECTED}. Keys
 * follow the rule in {@link ElectionName}. Values are limited to 64 KiB.
 *
 * <p>Errors: a future fails with an {@code IncumbentException}. With the code {@code
 * OUTCOME_UNKNOWN}, the change was applied either once or not at all. With these codes it was
 * definitely not applied: {@code STALE_TOKEN} (another token is current), {@code LEADERSHIP_LOST}
 * (the token's leadership has ended and the election has no leader), {@code REJECTED}, {@code
 * COMPARE_FAILED}, {@code NO_QUORUM} and {@code UNAVAILABLE}.
 */
public interface FencedStore {
  /** Identifies the leadership that writes, by its election, token and grant id. */
  record Writer(ElectionName election, FencingToken token, GrantId grant) {
    /** Returns the writer for the given leadership. */
    public static Writer of(Leadership leadership) {
      return new Writer(leadership.election(), leadership.token(), leadership.grant());
    }
  }

  /** A stored value with its version, the election that owns it, and the token that wrote it. */
  record Stored(Bytes value, long version, ElectionName election, FencingToken token) {}

  /**
   * Writes a key.
   *
   * <p>Not guaranteed: the order of puts that are in progress together. One that is retried can be
   * applied after a later one, and overwrite it. Wait for each put before you start the next for
   * the same key, or pass {@code ifVersion}.
   *
   * @param ifVersion the version that the key must have, or 0 if it must not exist; empty to write
   *     unconditionally
   * @return the key's new version, starting at 1
   */
  CompletableFuture<Long> put(Writer writer, String key, Bytes value, OptionalLong ifVersion);

  /**
   * Deletes a key.
   *
   * @return the version that the key had. Fails with {@code NOT_FOUND} if the key does not exist
   */
  CompletableFuture<Long> delete(Writer writer, String key, OptionalLong ifVersion);

  /** Reads a key. */
  CompletableFuture<Read<Optional<Stored>>> get(String key, Freshness freshness);

  /** Returns this store as a fence for a candidate. The grant itself acts as the claim. */
  Fence asFence();
}
