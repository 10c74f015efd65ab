/**
 * The laboratory: the classes that its commands share, and their registration with the command
 * line.
 */
@NullMarked
package dev.incumbent.lab;

import org.jspecify.annotations.NullMarked;
