package seeded.arrows.jobs.internal;

import seeded.arrows.jobs.FacadeUsesRunner;

public interface RunnerLogsAsFacade {
  default System.Logger log() {
    return System.getLogger(FacadeUsesRunner.class.getName());
  }
}
