/** Classes of the JDBC fence that must be public. They are not API. */
@NullMarked
package dev.incumbent.fence.jdbc.internal;

import org.jspecify.annotations.NullMarked;
