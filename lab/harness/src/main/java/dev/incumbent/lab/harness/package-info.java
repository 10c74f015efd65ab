/** Code shared by the processes of the demo, the benchmarks and the fault runs. */
@NullMarked
package dev.incumbent.lab.harness;

import org.jspecify.annotations.NullMarked;
