/** The demo: it injects real faults into real processes, records their history, and checks it. */
@NullMarked
package dev.incumbent.lab.demo;

import org.jspecify.annotations.NullMarked;
