package dev.incumbent.lab.bench.deployment;

import dev.incumbent.cli.dev.ChildProcesses;
import java.nio.file.Path;
import java.util.SortedMap;

/** One of those that are compared: a coordinator with the client that its users would use. */
public interface ComparedSystem {
  String name();

  /** What it runs with: everything that a reader must know to judge its figures. */
  SortedMap<String, String> settings();

  /**
   * Starts its servers and candidates and returns when one leads.
   *
   * @param directory an empty one, for its data and logs
   */
  Deployment open(Path directory) throws InterruptedException;

  /**
   * Its servers, without candidates; none is started yet.
   *
   * @param directory as for {@link #open}
   */
  SystemServers servers(ChildProcesses children, Path directory);
}
