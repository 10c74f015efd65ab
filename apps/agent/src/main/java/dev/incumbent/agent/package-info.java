/** The agent: leader election and jobs over HTTP, for applications in other languages. */
@NullMarked
package dev.incumbent.agent;

import org.jspecify.annotations.NullMarked;
