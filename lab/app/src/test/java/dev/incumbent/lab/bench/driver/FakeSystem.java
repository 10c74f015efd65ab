package dev.incumbent.lab.bench.driver;

import dev.incumbent.cli.dev.ChildProcesses;
import dev.incumbent.lab.bench.deployment.ComparedSystem;
import dev.incumbent.lab.bench.deployment.Deployment;
import dev.incumbent.lab.bench.deployment.SystemServers;
import java.nio.file.Path;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** A system that only has a name and settings, for results with made-up figures. */
public record FakeSystem(String name) implements ComparedSystem {
  @Override
  public SortedMap<String, String> settings() {
    return new TreeMap<>(Map.of("lease", "of " + name));
  }

  @Override
  public Deployment open(Path directory) {
    throw new IllegalStateException("nobody was elected");
  }

  @Override
  public SystemServers servers(ChildProcesses children, Path directory) {
    throw new UnsupportedOperationException("nothing is measured here");
  }
}
