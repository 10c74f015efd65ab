package dev.incumbent.lab.bench.deployment;

import dev.incumbent.cli.dev.ChildProcesses;
import dev.incumbent.election.Revocation;
import java.nio.file.Path;
import java.util.SortedMap;
import java.util.TreeMap;

/** Three processes, each with an embedded node and a fenced candidate. */
public record EmbeddedSystem() implements ComparedSystem {
  @Override
  public String name() {
    return "incumbent-embedded";
  }

  @Override
  public SortedMap<String, String> settings() {
    SortedMap<String, String> settings = new TreeMap<>();
    settings.put(
        "replicas",
        BenchProcesses.CANDIDATES
            + " JVMs, "
            + String.join(" ", EmbeddedDeployment.JVM_OPTIONS)
            + ", a node and a candidate in each");
    settings.put("session", IncumbentSystem.session(Revocation.ON_SUSPICION));
    settings.put("fence", IncumbentSystem.FENCE);
    return settings;
  }

  @Override
  public Deployment open(Path directory) throws InterruptedException {
    return EmbeddedDeployment.open(directory);
  }

  @Override
  public SystemServers servers(ChildProcesses children, Path directory) {
    throw new UnsupportedOperationException("its nodes come with its candidates");
  }
}
