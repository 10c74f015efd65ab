/** What a game day is asked to do, and why it can be refused or aborted. */
@NullMarked
package dev.incumbent.gameday.config;

import org.jspecify.annotations.NullMarked;
