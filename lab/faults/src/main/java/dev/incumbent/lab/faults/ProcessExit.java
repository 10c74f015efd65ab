package dev.incumbent.lab.faults;

/**
 * The result of a process that exited by itself.
 *
 * @param code its exit code
 * @param stderr what it wrote to stderr since it started
 */
public record ProcessExit(int code, String stderr) {}
