/** Queued jobs in Spring Boot: a payment retry and a receipt. */
@NullMarked
package dev.incumbent.examples.queue;

import org.jspecify.annotations.NullMarked;
