/** Faulty stores, and tests that the kits detect them. */
@NullMarked
package dev.incumbent.kit.store;

import org.jspecify.annotations.NullMarked;
