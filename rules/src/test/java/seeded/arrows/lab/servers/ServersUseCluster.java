package seeded.arrows.lab.servers;

import seeded.arrows.cluster.Node;

abstract class ServersUseCluster {
  abstract Node node();
}
