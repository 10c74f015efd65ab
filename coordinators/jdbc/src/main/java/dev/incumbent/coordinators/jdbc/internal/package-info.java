/** What the JDBC coordinator, the JDBC fence and the starter share. Not API. */
@NullMarked
package dev.incumbent.coordinators.jdbc.internal;

import org.jspecify.annotations.NullMarked;
