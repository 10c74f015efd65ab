package seeded.arrows.monitor;

import seeded.arrows.cli.StatusUsesCluster;

public abstract class MonitorUsesCli {
  abstract StatusUsesCluster used();
}
