/** What the JDBC fence shares with the starter. It is not API. */
@NullMarked
package dev.incumbent.fence.jdbc.internal;

import org.jspecify.annotations.NullMarked;
