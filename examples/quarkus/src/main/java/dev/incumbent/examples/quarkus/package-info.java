/** A Quarkus application with a service, a job and a lock, whose Panache writes are fenced. */
@NullMarked
package dev.incumbent.examples.quarkus;

import org.jspecify.annotations.NullMarked;
