/** Tests the kit on a correct in-memory coordinator, and on at least one defect for each check. */
@NullMarked
package dev.incumbent.kit.coordinator;

import org.jspecify.annotations.NullMarked;
