/** Notices and files that several commands write. */
@NullMarked
package dev.incumbent.cli.output;

import org.jspecify.annotations.NullMarked;
