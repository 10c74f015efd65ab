/** Elections in Kubernetes Leases, one record per election. */
@NullMarked
package dev.incumbent.coordinators.kubernetes;

import org.jspecify.annotations.NullMarked;
