package dev.incumbent.cluster.engine;

import dev.incumbent.cluster.tls.TransportSecurity;
import java.nio.file.Path;
import java.util.Objects;
import org.jetbrains.annotations.ApiStatus;

/**
 * The configuration of an engine.
 *
 * @param directory for this node's exclusive use; created if it is missing
 * @param bind the local address of the Raft port, which may differ from the one that peers use
 */
@ApiStatus.Internal
public record EngineConfig(
    EngineGroup group,
    Path directory,
    EngineTimings timings,
    EngineLimits limits,
    EnginePeer.HostPort bind,
    TransportSecurity security) {

  public EngineConfig {
    Objects.requireNonNull(group, "group");
    Objects.requireNonNull(timings, "timings");
    Objects.requireNonNull(limits, "limits");
    directory = directory.toAbsolutePath().normalize();
  }

  /** Creates a configuration without TLS that binds the address that peers use. */
  public EngineConfig(
      EngineGroup group, Path directory, EngineTimings timings, EngineLimits limits) {
    this(group, directory, timings, limits, group.self().raftAddress(), TransportSecurity.NONE);
  }

  /** Returns a configuration with the default timings and limits. */
  public static EngineConfig of(EngineGroup group, Path directory) {
    return new EngineConfig(group, directory, EngineTimings.defaults(), EngineLimits.defaults());
  }
}
