/** A fence for a directory on a local file system: replaced files and append-only logs. */
@NullMarked
package dev.incumbent.fence.files;

import org.jspecify.annotations.NullMarked;
