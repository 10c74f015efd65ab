/** Session ids, and the status of a coordinator's nodes. */
@NullMarked
package dev.incumbent.session;

import org.jspecify.annotations.NullMarked;
