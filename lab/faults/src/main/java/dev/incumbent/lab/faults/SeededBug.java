package dev.incumbent.lab.faults;

import java.nio.file.Path;

/**
 * A deliberately faulty class that replaces the real one in nodes and candidates, to show that the
 * checker detects the bug.
 *
 * @param entry the class path entry that contains it
 * @param onlyAfterRestart whether only restarted processes use it
 */
public record SeededBug(Path entry, boolean onlyAfterRestart) {}
