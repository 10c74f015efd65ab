/** A Spring Boot application whose pods elect a leader through a Kubernetes Lease. */
@NullMarked
package dev.incumbent.examples.kubernetes;

import org.jspecify.annotations.NullMarked;
