package seeded.arrows.jobs;

import seeded.arrows.cluster.Node;

/** Uses the cluster, though jobs work with any coordinator. */
public abstract class JobsUseCluster {
  abstract Node node();
}
