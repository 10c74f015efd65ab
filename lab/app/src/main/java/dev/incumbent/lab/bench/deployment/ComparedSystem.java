package dev.incumbent.lab.bench.deployment;

import dev.incumbent.cli.dev.ChildProcesses;
import java.nio.file.Path;
import java.util.SortedMap;

/** A system under comparison: a coordinator, with the client that its users would choose. */
public interface ComparedSystem {
  String name();

  /** Every setting that a reader needs to interpret the figures. */
  SortedMap<String, String> settings();

  /** Roughly how long it takes to replace a leader that has crashed or is paused. */
  default long failoverMillis() {
    return 300;
  }

  /**
   * Starts the servers and candidates, and returns when one candidate leads.
   *
   * @param directory an empty directory for data and logs
   */
  Deployment open(Path directory) throws InterruptedException;

  /**
   * As {@link #open}, but the clients send their requests directly to the leading server, as
   * Incumbent's always do. They may not survive its failure.
   */
  default Deployment openAtLeader(Path directory) throws InterruptedException {
    return open(directory);
  }

  /**
   * Returns the servers alone, not yet started.
   *
   * @param directory an empty directory for data and logs
   */
  SystemServers servers(ChildProcesses children, Path directory);
}
