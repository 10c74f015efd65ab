/** The messages, operations and results that clients, nodes and the log exchange. */
@NullMarked
package dev.incumbent.core.protocol;

import org.jspecify.annotations.NullMarked;
