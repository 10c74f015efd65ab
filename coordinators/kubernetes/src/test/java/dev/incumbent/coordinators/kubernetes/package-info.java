/** Tests of elections in Leases, on a real API server; some faults need fabric8's mock. */
@NullMarked
package dev.incumbent.coordinators.kubernetes;

import org.jspecify.annotations.NullMarked;
