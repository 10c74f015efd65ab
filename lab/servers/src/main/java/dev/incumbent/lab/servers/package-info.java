/**
 * How the tests and the lab start PostgreSQL, MariaDB, MySQL and etcd: finding the binaries, the
 * commands that initialize and run a server, and waiting until it is ready. Callers add their own
 * settings, and own the processes.
 *
 * <p>This module depends on no other, so that the tests of every module can use it.
 */
@NullMarked
package dev.incumbent.lab.servers;

import org.jspecify.annotations.NullMarked;
