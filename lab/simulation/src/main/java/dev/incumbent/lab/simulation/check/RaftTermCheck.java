package dev.incumbent.lab.simulation.check;

import java.util.TreeMap;

/**
 * Checks I10: at most one node announces itself as the Raft leader of a term, and a node's terms
 * never decrease.
 */
public final class RaftTermCheck {
  private final TreeMap<Long, String> leaderByTerm = new TreeMap<>();
  private final TreeMap<String, Long> lastTermByNode = new TreeMap<>();

  public void onLeaderAnnounced(String node, long term) {
    String other = leaderByTerm.putIfAbsent(term, node);
    if (other != null && !other.equals(node)) {
      throw new ViolationException("I10", node + " and " + other + " lead term " + term);
    }
    Long last = lastTermByNode.put(node, term);
    if (last != null && last > term) {
      throw new ViolationException("I10", node + " leads term " + term + " after " + last);
    }
  }

  /** A restored cluster starts its terms again. */
  void onRestore() {
    leaderByTerm.clear();
    lastTermByNode.clear();
  }
}
