/** Child processes, and hosts as network namespaces that are removed when their owner exits. */
@NullMarked
package dev.incumbent.hosts;

import org.jspecify.annotations.NullMarked;
