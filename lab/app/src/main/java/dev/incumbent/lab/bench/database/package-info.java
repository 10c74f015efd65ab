/**
 * Measures crash failover in the user's PostgreSQL, MySQL or MariaDB, in a temporary schema. It
 * compares fast failover, a plain lease and an advisory lock, and checks that tokens increase and
 * leaderships do not overlap.
 */
@NullMarked
package dev.incumbent.lab.bench.database;

import org.jspecify.annotations.NullMarked;
