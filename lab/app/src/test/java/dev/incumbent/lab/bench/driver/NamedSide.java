package dev.incumbent.lab.bench.driver;

import dev.incumbent.cli.dev.ChildProcesses;
import dev.incumbent.lab.bench.deployment.ComparedSystem;
import dev.incumbent.lab.bench.deployment.Deployment;
import dev.incumbent.lab.bench.deployment.SystemServers;
import java.nio.file.Path;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** A side that is only shown: its figures are made up. */
public record NamedSide(String name) implements ComparedSystem {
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
