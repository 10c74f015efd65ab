package dev.incumbent.shards;

import java.io.Serializable;
import java.util.Optional;

/**
 * The member that last reported owning a shard.
 *
 * @param member its candidate name in the elections
 * @param address what it passed to {@link Shards.Builder#address}; empty text if nothing
 */
public record ShardOwner(String member, String address) implements Serializable {
  static String describe(Optional<ShardOwner> owner) {
    return owner.map(it -> "Its owner is " + it + ".").orElse("It has no known owner at present.");
  }

  @Override
  public String toString() {
    return address.isEmpty() ? member : member + " at " + address;
  }
}
