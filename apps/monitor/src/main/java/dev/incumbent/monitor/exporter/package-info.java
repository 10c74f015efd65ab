/** The Prometheus exporter, on top of the read model. */
@NullMarked
package dev.incumbent.monitor.exporter;

import org.jspecify.annotations.NullMarked;
