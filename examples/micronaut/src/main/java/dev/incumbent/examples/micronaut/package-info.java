/** A Micronaut application with a service, a transactional job and a lock, all fenced. */
@NullMarked
package dev.incumbent.examples.micronaut;

import org.jspecify.annotations.NullMarked;
