/**
 * Checks that no long-lived process grows. Each {@code …SoakTest} is one scenario, and {@link
 * dev.incumbent.soak.Soak} describes the method and its properties.
 */
package dev.incumbent.soak;
