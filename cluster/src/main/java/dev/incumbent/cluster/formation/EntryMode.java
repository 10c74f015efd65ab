package dev.incumbent.cluster.formation;

/** How a node whose data directory belongs to no cluster becomes a member. */
public enum EntryMode {
  /** It forms a new cluster with its peers. */
  BOOTSTRAP,

  /** It waits until a running cluster admits it. */
  JOIN,

  /** It forms a new cluster, or waits for admission if a peer already has one. */
  BOOTSTRAP_OR_JOIN
}
