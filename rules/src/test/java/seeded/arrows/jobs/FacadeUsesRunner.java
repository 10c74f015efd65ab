package seeded.arrows.jobs;

import seeded.arrows.jobs.internal.RunnerLogsAsFacade;

public interface FacadeUsesRunner {
  RunnerLogsAsFacade runner();
}
