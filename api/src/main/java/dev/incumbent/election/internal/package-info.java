/** What Incumbent's modules share about elections. Not API. */
@NullMarked
package dev.incumbent.election.internal;

import org.jspecify.annotations.NullMarked;
