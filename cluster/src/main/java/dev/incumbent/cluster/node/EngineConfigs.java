package dev.incumbent.cluster.node;

import dev.incumbent.cluster.engine.EngineConfig;
import dev.incumbent.cluster.engine.EngineGroup;
import dev.incumbent.cluster.engine.EngineLimits;
import dev.incumbent.cluster.engine.EngineTimings;
import dev.incumbent.cluster.folder.DataFolder;
import dev.incumbent.cluster.folder.FormedCluster;
import dev.incumbent.cluster.members.EnginePeers;

/** The group in the engine's words. */
final class EngineConfigs {
  private EngineConfigs() {}

  static EngineConfig config(DataFolder folder, EngineTimings timings) {
    FormedCluster group = folder.identity().group().orElseThrow();
    EngineGroup engineGroup =
        new EngineGroup(
            EnginePeers.of(folder.identity().self()),
            group.formation().toUuid(),
            EnginePeers.of(group.members()));
    return new EngineConfig(engineGroup, folder.raft(), timings, EngineLimits.defaults());
  }
}
