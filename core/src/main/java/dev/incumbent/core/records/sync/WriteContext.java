package dev.incumbent.core.records.sync;

import java.util.function.LongConsumer;

/**
 * The other inputs of a write.
 *
 * @param floor the largest token that this process has seen
 * @param guardNanos the time until which nothing is granted, because a lease that this process saw
 *     may still be running
 * @param mustHeal whether the record appears to be rolled back, which a write must confirm
 * @param lacksQueriedLease whether a query has shown a lease that the known record lacks
 * @param readFirst requests a read that starts at that event or later
 */
record WriteContext(
    long floor,
    long guardNanos,
    boolean mustHeal,
    boolean lacksQueriedLease,
    LongConsumer readFirst) {}
