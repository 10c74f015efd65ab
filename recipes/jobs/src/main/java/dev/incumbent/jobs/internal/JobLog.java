package dev.incumbent.jobs.internal;

/** The logger of all jobs. */
public final class JobLog {
  /** Applications configure this name, so it must not change. */
  public static final System.Logger LOG = System.getLogger("dev.incumbent.jobs.Jobs");

  private JobLog() {}
}
