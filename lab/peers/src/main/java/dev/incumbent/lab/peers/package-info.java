/**
 * The child programs of the systems that the benchmarks compare Incumbent with: candidates for etcd
 * and ZooKeeper, and replicas for ShedLock and db-scheduler. They read the same commands and print
 * the same events as Incumbent's programs.
 */
@NullMarked
package dev.incumbent.lab.peers;

import org.jspecify.annotations.NullMarked;
