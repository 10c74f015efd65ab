/** Tests the kit on a correct fence, and on at least one faulty fence for each check. */
@NullMarked
package dev.incumbent.kit.fence;

import org.jspecify.annotations.NullMarked;
