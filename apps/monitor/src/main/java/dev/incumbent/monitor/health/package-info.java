/** Decides what each election is for, and what is wrong with it or with a node, for every tool. */
@NullMarked
package dev.incumbent.monitor.health;

import org.jspecify.annotations.NullMarked;
