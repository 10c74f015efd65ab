/**
 * JMH microbenchmarks of in-process operations that take nanoseconds. JMH is under the GPL with the
 * Classpath Exception, so only tests use it, and no jar contains it.
 */
@NullMarked
package dev.incumbent.lab.peers.micro;

import org.jspecify.annotations.NullMarked;
