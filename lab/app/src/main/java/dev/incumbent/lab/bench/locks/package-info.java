/** {@code bench locks}: fenced locks beside Spring Integration's and Curator's. */
@NullMarked
package dev.incumbent.lab.bench.locks;

import org.jspecify.annotations.NullMarked;
