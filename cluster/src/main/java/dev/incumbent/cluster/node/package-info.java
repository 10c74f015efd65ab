/** The cluster node, which an application can embed and {@code incumbent server} runs. */
@NullMarked
package dev.incumbent.cluster.node;

import org.jspecify.annotations.NullMarked;
