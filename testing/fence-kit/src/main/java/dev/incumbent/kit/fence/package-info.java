/**
 * The conformance tests for fences, including third-party ones. Start with {@link
 * dev.incumbent.kit.fence.FenceKit}.
 */
@NullMarked
package dev.incumbent.kit.fence;

import org.jspecify.annotations.NullMarked;
