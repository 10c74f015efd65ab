/**
 * The service provider interfaces for coordinators, and the classes that configure and connect a
 * client.
 */
@NullMarked
package dev.incumbent.spi;

import org.jspecify.annotations.NullMarked;
