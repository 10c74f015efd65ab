package dev.incumbent.store;

import dev.incumbent.codec.Bytes;

/**
 * An election's record as a store keeps it. The protocol uses only {@code version} and {@code
 * body}. The other fields repeat information from the body for anyone who inspects the store
 * directly.
 *
 * <p>An adapter can omit {@code token} and {@code holder}, and return 0 and an empty string.
 *
 * @param version chosen by the protocol. It starts at a random value and advances by a random step
 *     on each write, so that a record that was deleted and recreated, or rolled back and then
 *     written, is not mistaken for the known one. It can be any 64-bit value except 0, including a
 *     negative one, so it does not fit in a double
 * @param token the last token granted, at most 2^53 − 1; 0 if none has been granted
 * @param holder the leader's candidate name, up to 255 bytes of UTF-8 without control characters;
 *     empty if there is no leader
 * @param body the protocol's state in its own versioned format: arbitrary bytes, at most {@link
 *     StoreCapabilities#largestBodyBytes}
 */
public record StoredRecord(long version, long token, String holder, Bytes body) {}
