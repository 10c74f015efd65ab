/** Leader election with fencing tokens for the JVM. Start with {@link dev.incumbent.Incumbent}. */
@NullMarked
package dev.incumbent;

import org.jspecify.annotations.NullMarked;
