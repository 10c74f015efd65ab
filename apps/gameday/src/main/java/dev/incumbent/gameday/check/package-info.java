/** The preconditions and rules that apply to every scenario, and their results. */
@NullMarked
package dev.incumbent.gameday.check;

import org.jspecify.annotations.NullMarked;
