/** Tests of the file fence. */
@NullMarked
package dev.incumbent.fence.files;

import org.jspecify.annotations.NullMarked;
