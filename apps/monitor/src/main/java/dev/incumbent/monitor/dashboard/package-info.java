/** The dashboard: a read-only page on top of the read model. */
@NullMarked
package dev.incumbent.monitor.dashboard;

import org.jspecify.annotations.NullMarked;
