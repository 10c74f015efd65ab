/**
 * Elections in the plain files of a folder: a coordinator of one's own, as {@code
 * docs/internals/adapters.md} tells to write one.
 */
@NullMarked
package dev.incumbent.examples.files;

import org.jspecify.annotations.NullMarked;
