/**
 * Numbered shards, balanced over the live members. Start with {@link dev.incumbent.shards.Shards}.
 */
@NullMarked
package dev.incumbent.shards;

import org.jspecify.annotations.NullMarked;
