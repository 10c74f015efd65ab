/**
 * Tools that inject faults into a host's network, disk and system calls, and a PostgreSQL server to
 * run on a host.
 */
@NullMarked
package dev.incumbent.lab.faults.machine;

import org.jspecify.annotations.NullMarked;
