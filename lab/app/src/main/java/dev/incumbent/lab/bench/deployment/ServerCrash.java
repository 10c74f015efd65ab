package dev.incumbent.lab.bench.deployment;

/**
 * A server that was killed with SIGKILL.
 *
 * @param server its zero-based index
 * @param beforeNanos a time at which it was still alive
 * @param afterNanos a time after the kill: it cannot have handled a request that started later
 */
public record ServerCrash(int server, long beforeNanos, long afterNanos) {}
