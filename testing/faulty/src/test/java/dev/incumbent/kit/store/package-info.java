/** Stores that lie, and the checks of the kits that convict them. */
@NullMarked
package dev.incumbent.kit.store;

import org.jspecify.annotations.NullMarked;
