/**
 * Measures the agent: a planned hand-over through its HTTP API, compared with the Java client, and
 * its memory with 1,000 long-polled elections. It checks that no successor starts before its
 * predecessor has stopped.
 */
@NullMarked
package dev.incumbent.lab.bench.agent;

import org.jspecify.annotations.NullMarked;
