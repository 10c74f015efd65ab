package dev.incumbent.lab.bench.deployment;

import dev.incumbent.cli.dev.ChildProcesses;
import dev.incumbent.election.Revocation;
import java.nio.file.Path;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Three processes with a node of the coordinator and a fenced candidate each. */
public record EmbeddedSystem() implements ComparedSystem {
  static final List<String> VM =
      Stream.concat(OurSystem.SERVER_VM.stream(), Stream.of(OurSystem.QUIET)).toList();

  @Override
  public String name() {
    return "incumbent-embedded";
  }

  @Override
  public SortedMap<String, String> settings() {
    SortedMap<String, String> settings = new TreeMap<>();
    settings.put(
        "replicas",
        OurSystem.CANDIDATES
            + " JVMs, "
            + String.join(" ", VM)
            + ", a node and a candidate in each");
    settings.put("session", OurSystem.session(Revocation.ON_SUSPICION));
    settings.put("fence", OurSystem.FENCE);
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
