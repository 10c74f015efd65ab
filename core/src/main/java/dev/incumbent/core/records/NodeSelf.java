package dev.incumbent.core.records;

import dev.incumbent.session.NodeView;
import java.util.List;
import java.util.OptionalLong;
import java.util.TreeMap;

/** How this coordinator presents itself as a node: the records' location and their reachability. */
final class NodeSelf {
  private final String label;

  /** The store's cluster id; "" until a client's {@code Hello} has been answered with it. */
  private String cluster = "";

  NodeSelf(String label) {
    this.label = label;
  }

  String label() {
    return label;
  }

  boolean isIdentified() {
    return !cluster.isEmpty();
  }

  void identified(String id) {
    cluster = id;
  }

  /**
   * The node's status for operators.
   *
   * @param reachable whether the store is responding
   */
  NodeView view(boolean reachable) {
    return new NodeView(
        cluster,
        "store",
        label,
        NodeView.Role.LEADER,
        reachable,
        reachable,
        1,
        label,
        0,
        0,
        0,
        OptionalLong.empty(),
        false,
        List.of(),
        new TreeMap<>());
  }
}
