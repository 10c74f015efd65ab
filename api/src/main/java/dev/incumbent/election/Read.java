package dev.incumbent.election;

import java.util.OptionalLong;

/**
 * The result of a read, and how current it is.
 *
 * @param index the log index that the value reflects
 * @param linearizable whether the value reflects every change that was acknowledged before the read
 *     started
 * @param ageMillis for a stale read, an upper bound on the value's age; empty if unknown
 */
public record Read<T>(T value, long index, boolean linearizable, OptionalLong ageMillis) {}
