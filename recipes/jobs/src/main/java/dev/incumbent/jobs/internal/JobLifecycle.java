package dev.incumbent.jobs.internal;

import dev.incumbent.jobs.JobListener;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/** A listener that also holds jobs back while its application starts or closes (J-8). */
public interface JobLifecycle extends JobListener {
  /**
   * What it can do with the jobs that it observes.
   *
   * @param wake polls now, after a hold has changed
   * @param finish like {@code Jobs.close}, for only some jobs
   * @param suspend like {@code Jobs.close}, but remembers the jobs
   * @param resumeExcept schedules those again, except the named ones. The application may still
   *     schedule each once itself, which replaces it
   */
  record Controls(
      Runnable wake,
      Consumer<Set<String>> finish,
      Runnable suspend,
      Consumer<List<String>> resumeExcept) {}

  /** Called before any other method. */
  void attach(Controls controls);

  /** Must not block. */
  JobHold hold(String job);
}
