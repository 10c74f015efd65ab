/**
 * The conformance tests for coordinators, including third-party ones. Start with {@link
 * dev.incumbent.kit.coordinator.CoordinatorKit}.
 */
@NullMarked
package dev.incumbent.kit.coordinator;

import org.jspecify.annotations.NullMarked;
