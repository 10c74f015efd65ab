/** The kinds of fault. Each injects and heals itself, and returns evidence that it took effect. */
@NullMarked
package dev.incumbent.lab.faults.fault;

import org.jspecify.annotations.NullMarked;
