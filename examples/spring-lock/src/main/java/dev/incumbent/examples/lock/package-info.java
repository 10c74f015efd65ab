/** A web application whose replicas lock an order while they pay it. */
@NullMarked
package dev.incumbent.examples.lock;

import org.jspecify.annotations.NullMarked;
