package dev.incumbent.monitor.read;

import dev.incumbent.jobs.JobStore;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;

/**
 * Where a long-running command finds the job table.
 *
 * @param label the database, without secrets
 * @param arguments the options with which a {@code jobs} command finds the same table; no secrets
 * @param needsUrl whether that command also needs a {@code --url} that may not be shown
 * @param timeout after which a read counts as failed
 * @param store does not connect; throws if the database cannot be used
 */
public record JobSource(
    String label,
    List<String> arguments,
    boolean needsUrl,
    Duration timeout,
    Supplier<JobStore> store) {

  /** Whether no option was given, so that the database may well have no jobs. */
  public boolean isDefault() {
    return arguments.isEmpty() && !needsUrl;
  }
}
