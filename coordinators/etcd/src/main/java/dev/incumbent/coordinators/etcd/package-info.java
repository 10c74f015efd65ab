/** Elections in an etcd cluster, one record per election. */
@NullMarked
package dev.incumbent.coordinators.etcd;

import org.jspecify.annotations.NullMarked;
