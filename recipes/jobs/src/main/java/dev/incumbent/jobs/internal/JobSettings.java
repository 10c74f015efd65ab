package dev.incumbent.jobs.internal;

import dev.incumbent.election.CandidateName;
import dev.incumbent.election.Coordinator;
import dev.incumbent.fence.jdbc.FencedDataSource;
import dev.incumbent.fencing.Fence;
import dev.incumbent.jobs.JobListener;
import dev.incumbent.jobs.Jobs;
import dev.incumbent.jobs.internal.table.JobTableAccess;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Semaphore;

/**
 * What all jobs of one {@link Jobs} share. {@link Jobs.Builder} describes the values.
 *
 * @param admitted the jobs that this replica has had in service, and so keeps whatever application
 *     the table names later (J-9)
 * @param runSlots one permit for each attempt that may start, scheduled or queued
 */
public record JobSettings(
    Coordinator coordinator,
    FencedDataSource database,
    List<Fence> fences,
    JobTableAccess access,
    CandidateName candidate,
    String application,
    List<String> predecessors,
    Set<String> admitted,
    Duration pollInterval,
    int maxConcurrentRuns,
    Semaphore runSlots,
    RunTurns turns,
    CommitTasks commitTasks,
    int maxElectedAhead,
    int historySize,
    Duration shutdownTimeout,
    boolean createTables,
    boolean cronEnabled,
    boolean secondary,
    List<JobListener> listeners) {
  public static final int MAX_HISTORY = 100_000;

  /** How long a cancelled attempt has to return before it is left behind. */
  public static final Duration CANCEL_GRACE = Duration.ofSeconds(5);

  public JobHold hold(String job) {
    return listeners.stream()
        .map(it -> it instanceof JobLifecycle lifecycle ? lifecycle.hold(job) : JobHold.NONE)
        .max(JobHold::compareTo)
        .orElse(JobHold.NONE);
  }
}
