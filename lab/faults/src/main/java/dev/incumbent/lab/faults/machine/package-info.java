/**
 * What faults do to a host's network, disk and system calls, and a PostgreSQL server to run there.
 */
@NullMarked
package dev.incumbent.lab.faults.machine;

import org.jspecify.annotations.NullMarked;
