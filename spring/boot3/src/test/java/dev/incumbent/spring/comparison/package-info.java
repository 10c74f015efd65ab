/** Compares a web application with and without the annotations (T-1). Start with ComparisonTest. */
@NullMarked
package dev.incumbent.spring.comparison;

import org.jspecify.annotations.NullMarked;
