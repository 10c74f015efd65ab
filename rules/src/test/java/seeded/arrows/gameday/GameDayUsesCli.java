package seeded.arrows.gameday;

import seeded.arrows.cli.StatusUsesCluster;

abstract class GameDayUsesCli {
  abstract StatusUsesCluster status();
}
