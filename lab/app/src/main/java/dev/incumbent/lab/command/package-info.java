/** The commands {@code faults}, {@code lab} and {@code simulate}, and their output. */
@NullMarked
package dev.incumbent.lab.command;

import org.jspecify.annotations.NullMarked;
