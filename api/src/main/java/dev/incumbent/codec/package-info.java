/** An immutable byte sequence for metadata and stored values. */
@NullMarked
package dev.incumbent.codec;

import org.jspecify.annotations.NullMarked;
