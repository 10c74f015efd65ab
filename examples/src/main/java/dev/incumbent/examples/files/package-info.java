/**
 * An example of a custom coordinator that stores elections in plain files, written as {@code
 * docs/internals/adapters.md} describes.
 */
@NullMarked
package dev.incumbent.examples.files;

import org.jspecify.annotations.NullMarked;
