/** Test support for applications: an in-memory coordinator that simulates leader failures. */
@NullMarked
package dev.incumbent.test;

import org.jspecify.annotations.NullMarked;
