package dev.incumbent.cluster.membership;

/** How a node whose data directory has no cluster may get one. */
public enum EntryMode {
  /** By forming a new cluster with its peers. */
  BOOTSTRAP,

  /** By waiting until a running cluster admits it. */
  JOIN,

  /** By forming a new cluster, unless a peer has one: then by waiting. */
  BOOTSTRAP_OR_JOIN
}
