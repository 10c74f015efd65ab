/** The core API: elections, candidates, leaderships, and the reasons that a leadership ends. */
@NullMarked
package dev.incumbent.election;

import org.jspecify.annotations.NullMarked;
