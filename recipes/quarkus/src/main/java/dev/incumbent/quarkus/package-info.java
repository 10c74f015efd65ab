/**
 * Incumbent for Quarkus: {@link dev.incumbent.quarkus.LeaderOnly}, {@link
 * dev.incumbent.quarkus.ClusterJob}, {@link dev.incumbent.quarkus.QueuedJob} and {@link
 * dev.incumbent.quarkus.ClusterLock}, whose writes through the application's data source are
 * fenced.
 *
 * <p>You can also inject {@code Incumbent}, {@code Jobs}, {@code JobQueue}, {@code
 * FencedDataSource}, and the {@code LeadOptions} that register its fence. Your own {@code
 * Incumbent} bean replaces the default one, and is closed at shutdown too. {@code LockListener}
 * beans observe all annotated locks.
 *
 * <p>Text attributes of the annotations take {@code ${property}} or {@code ${property:default}}.
 * Durations are those of Quarkus, such as {@code 30s}; a bare number is seconds.
 *
 * <p>Elections start after Flyway and Liquibase have migrated at start, and before your observers
 * of {@code StartupEvent}. Jobs start after those observers.
 */
@NullMarked
package dev.incumbent.quarkus;

import org.jspecify.annotations.NullMarked;
