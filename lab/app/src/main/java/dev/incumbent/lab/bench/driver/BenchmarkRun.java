package dev.incumbent.lab.bench.driver;

import dev.incumbent.lab.Figure;
import dev.incumbent.lab.bench.deployment.ComparedSystem;
import java.nio.file.Path;
import java.util.function.Consumer;

/**
 * The parameters of one round of one system.
 *
 * @param directory an empty directory for data and logs
 * @param warmUpRuns the number of discarded runs before the measured ones
 * @param figure receives one measurement per measured run
 * @param registerCleanup receives the action that stops the round's processes if this JVM is
 *     stopped
 */
public record BenchmarkRun(
    ComparedSystem system,
    Path directory,
    int warmUpRuns,
    int runs,
    Figure figure,
    Consumer<Runnable> registerCleanup) {}
