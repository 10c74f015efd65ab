package dev.incumbent.store;

import java.util.Optional;

/**
 * The result of a read, and the server that returned it.
 *
 * @param stored the record; empty if there is none
 * @param server identifies the server that replied, even if there is no record. It must change when
 *     another server replies, or when the same server may have lost acknowledged writes. It
 *     describes the whole store, not one record. It is constant if the backend preserves every
 *     acknowledged write through every failover. If it is empty, any failed call, for any election,
 *     restarts the timing of every lease
 */
public record Sighting(Optional<StoredRecord> stored, Optional<String> server) {}
