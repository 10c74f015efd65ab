/**
 * The peers, which are the systems that Incumbent is compared with: etcd and ZooKeeper, at their
 * default settings and tuned for fast failure detection. Their clients are in the module {@code
 * lab/peers}. A peer's leaderships are checked only for increasing tokens and for overlaps.
 */
@NullMarked
package dev.incumbent.lab.bench.peers;

import org.jspecify.annotations.NullMarked;
