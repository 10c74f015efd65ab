/** Elections in Consul's key-value store, one record per election. */
@NullMarked
package dev.incumbent.coordinators.consul;

import org.jspecify.annotations.NullMarked;
