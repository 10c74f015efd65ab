/** Child processes, and hosts as network namespaces that are removed when their owner ends. */
@NullMarked
package dev.incumbent.hosts;

import org.jspecify.annotations.NullMarked;
