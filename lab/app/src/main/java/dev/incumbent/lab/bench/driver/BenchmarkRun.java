package dev.incumbent.lab.bench.driver;

import dev.incumbent.lab.Figure;
import dev.incumbent.lab.bench.deployment.ComparedSystem;
import java.nio.file.Path;
import java.util.function.Consumer;

/**
 * One side's turn.
 *
 * @param folder an empty one, for its data and logs
 * @param uncounted how often it is done before the runs that count
 * @param figure is added a measurement for each run that counts
 * @param opened is told how to end what the turn has started, should this program be stopped
 */
public record BenchmarkRun(
    ComparedSystem side,
    Path folder,
    int uncounted,
    int runs,
    Figure figure,
    Consumer<Runnable> opened) {}
