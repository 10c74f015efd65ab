package seeded.arrows.output;

import seeded.arrows.cli.StatusUsesCluster;

public abstract class OutputUsesCli {
  abstract StatusUsesCluster used();
}
