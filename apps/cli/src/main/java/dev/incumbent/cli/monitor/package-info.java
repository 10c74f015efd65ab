/** A read model of all elections of a coordinator, and the Prometheus exporter on top of it. */
@NullMarked
package dev.incumbent.cli.monitor;

import org.jspecify.annotations.NullMarked;
