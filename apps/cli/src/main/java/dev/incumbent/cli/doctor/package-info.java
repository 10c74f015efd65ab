/** {@code doctor}: checks whether a coordinator and this host can hold elections. */
@NullMarked
package dev.incumbent.cli.doctor;

import org.jspecify.annotations.NullMarked;
