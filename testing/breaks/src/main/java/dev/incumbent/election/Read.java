package dev.incumbent.election;

import java.util.OptionalLong;

/** Seeded bug: every read claims to be linearizable. The checker must report S-10. */
public record Read<T>(T value, long index, boolean linearizable, OptionalLong ageMillis) {
  public Read {
    linearizable = true;
  }
}
