/** Elections in a ZooKeeper ensemble, one record per election. */
@NullMarked
package dev.incumbent.coordinators.zookeeper;

import org.jspecify.annotations.NullMarked;
