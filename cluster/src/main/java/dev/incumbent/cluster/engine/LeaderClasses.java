package dev.incumbent.cluster.engine;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;

/**
 * Preloads the Ratis classes that only a leader needs.
 *
 * <p>Otherwise a node loads them between its election and its first write, while the cluster is
 * unavailable. The list comes from the class-loading log of a node that became the leader. A class
 * that another Ratis version lacks is skipped.
 *
 * <p>Threads: one background thread, which ends when it is done.
 */
final class LeaderClasses {

  private static final System.Logger LOG = System.getLogger(LeaderClasses.class.getName());
  private static final String LIST = "leader-classes.txt";

  private LeaderClasses() {}

  static void loadInBackground(String nodeId) {
    EngineThreads.factory(nodeId, "class-preload").newThread(LeaderClasses::loadAll).start();
  }

  /** Returns the number of classes that were loaded. */
  static long loadAll() {
    try {
      return names().stream().filter(LeaderClasses::load).count();
    } catch (IOException e) {
      LOG.log(System.Logger.Level.DEBUG, "Cannot read the list of classes to preload", e);
      return 0;
    }
  }

  static List<String> names() throws IOException {
    InputStream list = Objects.requireNonNull(LeaderClasses.class.getResourceAsStream(LIST), LIST);
    try (BufferedReader lines =
        new BufferedReader(new InputStreamReader(list, StandardCharsets.UTF_8))) {
      return lines.lines().toList();
    }
  }

  private static boolean load(String name) {
    try {
      Class.forName(name, true, LeaderClasses.class.getClassLoader());
      return true;
    } catch (ClassNotFoundException | LinkageError e) {
      LOG.log(System.Logger.Level.DEBUG, "Cannot preload class {0}: {1}", name, e);
      return false;
    }
  }
}
