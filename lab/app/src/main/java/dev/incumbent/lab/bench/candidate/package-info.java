/**
 * Incumbent's candidate processes and the clients that run in them. A process reads commands from
 * stdin and prints events to stdout, stamped with {@code System.nanoTime}, which all processes of a
 * machine share. The clients check that tokens increase (S-1) and that no write is lost or applied
 * twice (S-9).
 */
@NullMarked
package dev.incumbent.lab.bench.candidate;

import org.jspecify.annotations.NullMarked;
