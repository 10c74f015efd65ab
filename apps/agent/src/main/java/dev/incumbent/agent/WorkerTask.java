package dev.incumbent.agent;

import dev.incumbent.agent.RemoteCandidacy.Reason;
import dev.incumbent.agent.RemoteCandidacy.WorkResult;
import dev.incumbent.election.Leadership;
import dev.incumbent.jobs.JobRun;
import dev.incumbent.jobs.internal.RemoteTask;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Gives each attempt of a job to one of its workers. */
final class WorkerTask implements RemoteTask {
  private final Supplier<List<JobWorker>> workers;
  private volatile Optional<JobWorker.Offer> reserved = Optional.empty();
  private volatile boolean isCancelled;

  WorkerTask(Supplier<List<JobWorker>> workers) {
    this.workers = workers;
  }

  @Override
  public boolean reserve(Leadership leadership) {
    List<JobWorker> shuffled = new ArrayList<>(workers.get());
    Collections.shuffle(shuffled);
    isCancelled = false;
    for (JobWorker worker : shuffled) {
      reserved = worker.offer(leadership).filter(it -> it.fetched().join() && worker.isElected());
      if (reserved.isPresent()) {
        return true;
      }
    }
    return false;
  }

  @Override
  public void start(JobRun run, List<String> completion) {
    reserved.orElseThrow().worker().assign(run, completion);
  }

  @Override
  public void run(JobRun run) throws Exception {
    JobWorker.Offer offer = reserved.orElseThrow();
    WorkResult result = offer.work().get();
    JobWorker worker = offer.worker();
    if (result.error().isPresent()) {
      boolean isInterruption = worker.isShuttingDown();
      String error = result.error().get();
      throw new WorkerException(isInterruption ? error : worker.explain(error), isInterruption);
    }
    if (!result.returned()) {
      throw new WorkerException(
          findLoss().orElse("The attempt on " + worker.candidate + " was interrupted."), true);
    }
  }

  @Override
  public Optional<String> findLoss() {
    return reserved.flatMap(it -> it.worker().findLoss());
  }

  @Override
  public void cancel(boolean timedOut) {
    isCancelled = true;
    reserved.ifPresent(it -> it.worker().cancel(it, timedOut ? Reason.TIMEOUT : Reason.CANCELLED));
  }

  @Override
  public boolean isDeclined() {
    return reserved.orElseThrow().work().getNow(WorkResult.NONE).declined();
  }

  @Override
  public boolean hasStoppedAtSignal() {
    return reserved.orElseThrow().work().getNow(WorkResult.NONE).sawStop();
  }

  @Override
  public void release() {
    if (!isCancelled) {
      cancel(false);
    }
    reserved.orElseThrow().work().join();
  }
}
