/** HTTP endpoints for probes, load balancers and Prometheus. */
@NullMarked
package dev.incumbent.cli.http;

import org.jspecify.annotations.NullMarked;
