/** The commands, one class each. */
@NullMarked
package dev.incumbent.cli.command;

import org.jspecify.annotations.NullMarked;
